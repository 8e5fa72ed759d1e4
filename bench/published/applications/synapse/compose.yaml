services:
  synapse:
    image: pitchpole-test/synapse
    command: python3 -m synapse.app.homeserver -c /config/homeserver.yaml
    ports: ["8008"]
    volumes: ["./homeserver.yaml:/config/homeserver.yaml:ro", "data:/data"]
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
volumes: { data: {} }
