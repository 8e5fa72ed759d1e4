services:
  db:
    image: example/db
    volumes:
      - ./data:/var/lib/db
      - ./db.conf:/etc/db.conf:ro,z
      - { type: bind, source: data, target: /seed, read_only: true }
