services:
  db:
    image: example/db
    volumes:
      - outside:/outside
      - legacy:/legacy:nocopy
      - { type: volume, source: folder, target: /folder, volume: { subpath: part } }
volumes:
  outside: { external: true }
  legacy: { external: { name: old-data } }
  folder:
    driver: local
    driver_opts: { type: none, o: bind, device: ./folder }
