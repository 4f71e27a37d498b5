extends: ["spectral:oas", "spectral:asyncapi"]
rules:
  # A summary may say all there is to say.
  operation-description: off
  asyncapi-3-operation-description: off
  # The maintainers have no page and no address.
  asyncapi-info-contact-properties: off
