services:
  broker:
    image: example/broker
    hostname: broker-one
    container_name: shop-broker
    init: true
    user: "1000:1000"
    working_dir: /srv
  plain:
    image: example/broker
    init: false
    tty: false
    privileged: false
