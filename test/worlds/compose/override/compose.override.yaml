services:
  api:
    image: example/api:2
    command: [serve, --reload]
    entrypoint: null
    tty: false
    environment: [LEVEL=debug, CLEARED]
    ports: ["8080:80", "9229"]
    volumes: ["other:/data"]
    depends_on: [db, mail]
    healthcheck: { test: ready --fast }
    logging: { driver: local }
    networks: [default]
  mail: { image: example/mail }
volumes: { other: {} }
