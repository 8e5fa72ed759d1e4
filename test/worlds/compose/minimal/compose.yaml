services:
  node:
    image: example/node:1
