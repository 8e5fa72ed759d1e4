services:
  proxy: { image: example/proxy, networks: [front, default] }
  api:
    image: example/api
    networks:
      front:
      back: { aliases: [backend, app] }
  db: { image: example/db, networks: [back] }
networks:
  front:
  back: { driver: bridge }
  unused:
