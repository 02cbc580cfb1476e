spring:
  application.name: greeter
  config.import: optional:meshkit:greeter
server:
  address: 127.0.0.1
  port: 8081
meshkit:
  context: ${OMNIRELAY_CONTEXT}
  discovery.enabled: true
  registration.id: greeter-${server.port}
management.endpoint.health.show-details: always
