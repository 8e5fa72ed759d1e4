x-node: &node
  image: node:lts-slim
  command: [node, /app/server.mjs]
  volumes: ["./app:/app:ro"]

services:
  gateway:
    <<: *node
    environment:
      UPSTREAM: http://orders:8080/orders
      ATTEMPTS: ${GATEWAY_ATTEMPTS:-3}
      TIMEOUT_MS: 3000
    ports: ["127.0.0.1::8080"]
    depends_on: [orders]

  orders:
    <<: *node
    environment:
      UPSTREAM: https://pay.example/charges
      ATTEMPTS: 3
      TIMEOUT_MS: 500
