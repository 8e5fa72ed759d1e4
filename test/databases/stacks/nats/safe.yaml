configs:
  nats.conf:
    content: |
      authorization { user: shop, password: n2-shop-Hs }
      jetstream { store_dir: /data, sync_interval: always }
      cluster { name: shop, port: 6222, routes: ["nats://nats1:6222", "nats://nats2:6222", "nats://nats3:6222"] }
