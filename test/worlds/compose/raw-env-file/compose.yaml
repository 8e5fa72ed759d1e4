services:
  node:
    image: example/node
    env_file: [{ path: raw.env, format: raw }]
