include:
  - queue/compose.yaml
  - path: [cache/base.yaml, cache/large.yaml]
    env_file: cache/settings.env
services:
  api:
    image: example/api
    depends_on: [queue, cache]
