services:
  node:
    image: example/node
    env_file:
      - first.env
      - { path: ./second.env }
      - { path: absent.env, required: false }
    environment: { OWN: service, CLEARED: null }
  single: { image: example/node, env_file: first.env }
