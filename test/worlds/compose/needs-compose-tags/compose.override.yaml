services:
  api:
    ports: !override ["9090:90"]
    environment: !reset {}
