name: Shop.Front
services:
  short: { build: ./api }
  long:
    image: example/long
    build:
      dockerfile: Long.dockerfile
      target: release
      args: [MODE=fast, FROM_DOT_ENV, NOT_SET]
  remote: { build: "https://example.invalid/shop.git#main" }
