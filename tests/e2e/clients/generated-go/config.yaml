package: api
output: api/client.gen.go
generate:
  models: true
  client: true
output-options:
  include-operation-ids:
    - publishEvents
