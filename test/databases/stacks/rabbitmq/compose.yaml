# One node with a volume, but without a host name.
services:
  queue:
    image: rabbitmq:4.2
    environment:
      RABBITMQ_DEFAULT_USER: shop
      RABBITMQ_DEFAULT_PASS: q5-shop-Lm
    volumes: [queue:/var/lib/rabbitmq]

volumes:
  queue:
