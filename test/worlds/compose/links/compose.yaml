services:
  api:
    image: example/api
    links: [cache, "db:database"]
    depends_on:
      db: { condition: service_healthy }
  cache: { image: example/cache }
  db:
    image: example/db
    healthcheck: { test: [CMD, ready] }
