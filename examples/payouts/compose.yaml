x-app: &app
  build: ./app
  init: true
  restart: unless-stopped
  environment:
    BUG: ${BUG:-none}

services:
  api:
    <<: *app
    command: python3 api.py
    ports: ["127.0.0.1::8000"]
    depends_on:
      broker: { condition: service_healthy }

  consumer:
    <<: *app
    command: python3 consumer.py
    deploy: { replicas: 2 }
    depends_on:
      broker: { condition: service_healthy }
      db: { condition: service_healthy }
      bank: { condition: service_started }

  # Plays the part of another company's service.
  bank:
    <<: *app
    command: python3 bank.py
    volumes: ["bank:/data"]

  broker:
    image: redis:7
    restart: unless-stopped
    command: redis-server --appendonly yes --appendfsync always
    volumes: ["broker:/data"]
    healthcheck: { test: redis-cli ping | grep -q PONG, interval: 1s, retries: 60 }

  db:
    image: mariadb:10.11
    restart: unless-stopped
    # Without the timeout, a consumer that is paused or cut off would hold its row locks indefinitely.
    command: mariadbd --idle-transaction-timeout=3
    environment: { MARIADB_ROOT_PASSWORD: example-password }
    volumes: ["db:/var/lib/mysql", "./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
    healthcheck: { test: mariadb-admin ping -h 127.0.0.1 -pexample-password, interval: 1s, retries: 120 }

volumes:
  bank:
  broker:
  db:
