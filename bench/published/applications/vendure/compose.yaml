x-shop: &shop
  image: pitchpole-test/vendure
  volumes: ["./shop.cjs:/srv/shop.cjs:ro"]
  environment: { VENDURE_DISABLE_TELEMETRY: "true" }
services:
  web:
    <<: *shop
    command: node /srv/shop.cjs serve
    ports: ["3000"]
    depends_on:
      prepare: { condition: service_completed_successfully }
  prepare:
    <<: *shop
    command: node /srv/shop.cjs prepare
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
