services:
  api:
    image: example/api
    expose: [8080]
    deploy:
      replicas: ${REPLICAS:-3}
  idle:
    image: example/idle
    deploy: { replicas: 0 }
