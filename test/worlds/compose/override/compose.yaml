services:
  api:
    image: example/api:1
    command: serve --production
    entrypoint: [/start]
    tty: true
    environment: { LEVEL: info, REGION: north, CLEARED: base }
    ports: ["8080:80"]
    volumes: ["data:/data", "logs:/logs"]
    depends_on:
      db: { condition: service_healthy }
    healthcheck: { test: [CMD, ready], interval: 5s }
    logging: { driver: json-file, options: { max-size: 1m } }
    networks:
      default: { aliases: [backend] }
  db: { image: example/db }
volumes: { data: {}, logs: {} }
