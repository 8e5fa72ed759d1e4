x-notes: { anything: [1, 2] }
services:
  x-ray:
    image: example/node
    x-owner: shop
    healthcheck: { test: ready, x-reason: slow start }
    volumes: [{ type: volume, source: data, target: /data, x-backup: true }]
volumes:
  data: { x-size: large }
