services:
  web:
    image: pitchpole-test/kinto
    command: sh -c "kinto migrate --ini /etc/kinto.ini && exec kinto start --ini /etc/kinto.ini"
    volumes: ["./kinto.ini:/etc/kinto.ini:ro"]
    ports: ["8888"]
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
