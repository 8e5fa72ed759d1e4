# A source and a replica.
services:
  source:
    image: mysql:9.6
    command: --server-id=1 --gtid-mode=ON --enforce-gtid-consistency=ON
    environment: &environment
      MYSQL_ROOT_PASSWORD: m4-root-Xw
      MYSQL_DATABASE: shop
    volumes: [source:/var/lib/mysql]
  replica:
    image: mysql:9.6
    command: --server-id=2 --gtid-mode=ON --enforce-gtid-consistency=ON --read-only=ON --relay-log=relay
    environment: *environment
    configs:
      - source: follow
        target: /docker-entrypoint-initdb.d/follow.sql
    volumes: [replica:/var/lib/mysql]

configs:
  follow:
    content: |
      CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'source', SOURCE_USER = 'root', SOURCE_PASSWORD = 'm4-root-Xw',
        SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 0, GET_SOURCE_PUBLIC_KEY = 1;

volumes:
  source:
  replica:
