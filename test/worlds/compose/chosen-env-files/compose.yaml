services:
  node:
    image: example/node:${TAG}
    environment: [ONLY_IN_DOT_ENV]
