# No database publishes a port.
services:
  web:
    image: python:3.11-slim
    command: python3 -m http.server 8080 --directory /tmp
    ports: ["8080"]
  postgres:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: "p@ss word/1" }
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 120 }
  mariadb:
    image: mariadb:10.11
    environment: { MARIADB_ROOT_PASSWORD: mariadb-password-2 }
    healthcheck: { test: mariadb-admin ping -h 127.0.0.1, interval: 1s, retries: 120 }
  redis:
    image: redis:7
    command: redis-server --requirepass redis-password-3
    healthcheck: { test: redis-cli ping, interval: 1s, retries: 120 }
