# One server with the defaults of its image.
services:
  cache:
    image: redis:7
    command: redis-server --requirepass r9-cache-Vt
    volumes: [cache:/data]

volumes:
  cache:
