services:
  app:
    image: node:lts-slim
    init: true
    command: [node, /app/server.mjs]
    environment: { BUG: "${BUG:-}", EXITS: "${EXITS:-}", JOBS: "${JOBS:-}", SESSIONS: "${SESSIONS:-rows}" }
    volumes: [".:/app:ro", "${MODULES:?}:/node_modules:ro"]
    ports: ["3000"]
    depends_on: { db: { condition: service_healthy } }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password }
    ports: ["127.0.0.1:${DB_PORT:?}:5432"]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres], interval: 1s, retries: 120 }
