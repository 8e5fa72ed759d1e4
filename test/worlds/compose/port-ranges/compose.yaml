services:
  node:
    image: example/node
    ports: ["7000-7002", "8098-8101:98-101", "9000-9010:90", "6000-6001:6000-6001/udp"]
    expose: ["5000-5002"]
