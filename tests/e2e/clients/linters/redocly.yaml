extends:
  - recommended-strict
rules:
  operation-4xx-response: error
