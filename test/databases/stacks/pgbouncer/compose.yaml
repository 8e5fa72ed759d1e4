# One server behind a pooler.
services:
  db:
    image: postgres:15
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: b3-shop-Rn }
    volumes: [db:/var/lib/postgresql/data]
  pooler:
    image: edoburu/pgbouncer:1.18.0
    depends_on: [db]
    environment:
      DATABASE_URL: postgres://shop:b3-shop-Rn@db/shop
      AUTH_TYPE: scram-sha-256
      POOL_MODE: transaction

volumes:
  db:
