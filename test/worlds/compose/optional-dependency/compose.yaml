services:
  api:
    image: example/api
    depends_on:
      tracing: { condition: service_started, required: false }
  tracing:
    image: example/tracing
    profiles: [debug]
