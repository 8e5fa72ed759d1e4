x-gnocchi: &gnocchi
  image: pitchpole-test/gnocchi
  volumes: ["./gnocchi.conf:/etc/gnocchi/gnocchi.conf:ro"]
services:
  web:
    <<: *gnocchi
    command: python3 -c 'import waitress, gnocchi.wsgi.api as api; waitress.serve(api.application, port=8041)'
    ports: ["8041"]
    depends_on:
      upgrade: { condition: service_completed_successfully }
  metricd:
    <<: *gnocchi
    command: gnocchi-metricd
    depends_on:
      upgrade: { condition: service_completed_successfully }
  upgrade:
    <<: *gnocchi
    command: gnocchi-upgrade --sacks-number 8
    depends_on:
      db: { condition: service_healthy }
      redis: { condition: service_started }
  redis:
    image: redis:7
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
