services:
  db:
    image: example/db
    deploy: { replicas: 1, resources: { limits: { memory: 1g } } }
