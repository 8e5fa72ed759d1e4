x-node: &node
  image: node:lts-slim
  init: true
  stop_grace_period: 0s

services:
  app:
    <<: *node
    command: [node, /app/server.mjs]
    environment: { BUG: "1", SESSIONS: rows }
    volumes: ["./server.mjs:/app/server.mjs:ro", "${MODULES:?}:/node_modules:ro"]
    ports: ["127.0.0.1::3000"]
    depends_on: { db: { condition: service_healthy } }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password }
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres], interval: 1s, retries: 120 }
  files:
    <<: *node
    command: [sleep, infinity]
    volumes: ["data:/data", "./uploads:/uploads"]
  browser:
    <<: *node
    command: [sleep, infinity]
    profiles: [test]
  tests:
    <<: *node
    command: [node, /app/suite.mjs]
    environment: { BASE_URL: "${BASE_URL:-http://app:3000}", DB_HOST: db, DB_PORT: "5432", PRICE: "$$5" }
    volumes: [".:/app:ro", "${MODULES:?}:/node_modules:ro", "data:/data", "cache:/cache"]
    depends_on: [app, browser]
    profiles: [test]

volumes:
  data: { name: "${COMPOSE_PROJECT_NAME}-named" }
  cache:
