# A JetStream cluster of three.
x-nats: &nats
  image: nats:2
  configs: [nats.conf]

services:
  nats1: { <<: *nats, command: -c /nats.conf --name nats1, volumes: [nats1:/data] }
  nats2: { <<: *nats, command: -c /nats.conf --name nats2, volumes: [nats2:/data] }
  nats3: { <<: *nats, command: -c /nats.conf --name nats3, volumes: [nats3:/data] }

configs:
  nats.conf:
    content: |
      authorization { user: shop, password: n2-shop-Hs }
      jetstream { store_dir: /data }
      cluster { name: shop, port: 6222, routes: ["nats://nats1:6222", "nats://nats2:6222", "nats://nats3:6222"] }

volumes:
  nats1:
  nats2:
  nats3:
