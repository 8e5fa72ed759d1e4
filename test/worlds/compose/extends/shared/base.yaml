services:
  common:
    image: example/store:${TAG:-1}
    env_file: store.env
    expose: [7000]
  store:
    extends: { service: common }
    volumes: ["./store.env:/etc/store.env:ro"]
