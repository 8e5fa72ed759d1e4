services:
  first:
    extends: { file: shared/base.yaml, service: store }
    environment: { ID: "1" }
  second:
    extends: first
    environment: [ID=2]
    expose: [7001]
