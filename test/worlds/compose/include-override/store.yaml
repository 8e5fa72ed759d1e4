services:
  db:
    image: example/db
    environment: { ZONE: south, SIZE: small }
    ports: [80]
