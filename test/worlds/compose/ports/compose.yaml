services:
  node:
    image: example/node
    ports:
      - 80
      - 22:22
      - "127.0.0.1:8443:443"
      - "127.0.0.1::444"
      - "[::1]:6001:6000"
      - "5353:53/udp"
      - 80
      - { target: 9000, published: 19000 }
      - { target: "9001", published: "19001", protocol: udp, mode: host, name: gossip }
    expose: [7000, "7001/udp"]
