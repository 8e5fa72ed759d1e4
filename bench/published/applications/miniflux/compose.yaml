services:
  miniflux:
    image: pitchpole-test/miniflux
    command: miniflux.app
    ports: ["8080"]
    environment:
      DATABASE_URL: postgres://postgres:example-password@db/postgres?sslmode=disable
      LISTEN_ADDR: 0.0.0.0:8080
      RUN_MIGRATIONS: 1
      CREATE_ADMIN: 1
      ADMIN_USERNAME: admin
      ADMIN_PASSWORD: example-password
      FETCHER_ALLOW_PRIVATE_NETWORKS: 1
    depends_on:
      db: { condition: service_healthy }
  blog:
    image: node:lts-slim
    command: node /blog.mjs
    volumes: ["./blog.mjs:/blog.mjs:ro"]
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: example-password, LANG: C.UTF-8, TZ: UTC }
    healthcheck: { test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U postgres], interval: 2s, retries: 40 }
