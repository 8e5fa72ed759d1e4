services:
  db:
    image: example/db
    deploy:
      resources:
        limits: { memory: 2G }
  cache:
    image: example/cache
    mem_limit: 256m
    deploy:
      resources:
        limits: { memory: 256M }
