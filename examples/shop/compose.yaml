x-app: &app
  build: ./app
  restart: unless-stopped
  environment:
    DATABASE_URL: postgres://postgres:example-password@db:5432/postgres
    REDIS_URL: redis://redis:6379
    BUG: ${BUG:-none}
  depends_on:
    migrate: { condition: service_completed_successfully }
    redis: { condition: service_healthy }

services:
  api:
    <<: *app
    command: node api.js
    deploy: { replicas: 2 }
    ports: ["127.0.0.1::8080"]

  worker:
    <<: *app
    command: node worker.js

  migrate:
    <<: *app
    command: node migrate.js
    restart: "no"
    depends_on:
      db: { condition: service_healthy }

  db:
    image: postgres:15
    restart: unless-stopped
    # Without the timeout, a client that is paused or cut off would hold its row locks indefinitely.
    command: postgres -c idle_in_transaction_session_timeout=3s
    environment: { POSTGRES_PASSWORD: example-password }
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready -h 127.0.0.1 -U postgres, interval: 1s, retries: 60 }

  redis:
    image: redis:7
    restart: unless-stopped
    command: redis-server --appendonly yes --appendfsync always
    volumes: ["redis:/data"]
    healthcheck: { test: redis-cli ping | grep -q PONG, interval: 1s, retries: 60 }

volumes:
  db:
  redis:
