services:
  api:
    image: example/api
    depends_on:
      db: { condition: service_healthy, restart: true }
      schema: { condition: service_completed_successfully }
      cache: { condition: service_started }
  schema:
    image: example/schema
    depends_on: [db]
  cache: { image: example/cache }
  db:
    image: example/db
    healthcheck: { test: ready }
