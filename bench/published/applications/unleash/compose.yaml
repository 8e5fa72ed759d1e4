services:
  web:
    image: pitchpole-test/unleash
    command: node /srv/node_modules/unleash-server/dist/server.js
    ports: ["4242"]
    environment:
      DATABASE_URL: postgres://postgres:example-password@db/postgres
      DATABASE_SSL: "false"
      INIT_ADMIN_API_TOKENS: "*:*.only-for-this-test"
      CHECK_VERSION: "false"
      SEND_TELEMETRY: "false"
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
