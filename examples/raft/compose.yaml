x-node: &node
  build: ./app
  environment:
    FIXED: ${FIXED:-0}
  ports: ["127.0.0.1::8080"]
  volumes: [/data]

services:
  n1: { <<: *node, hostname: n1 }
  n2: { <<: *node, hostname: n2 }
  n3: { <<: *node, hostname: n3 }
