services:
  web:
    image: pitchpole-test/django
    command: python3 /srv/project.py
    volumes: ["./project.py:/srv/project.py:ro"]
    ports: ["8000"]
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
