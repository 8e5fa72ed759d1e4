# A primary and a streaming standby, beside an application that speaks HTTP.
services:
  app:
    image: node:lts-slim
    command: [node, -e, "require('node:http').createServer((_, response) => response.end()).listen(8080)"]
    depends_on: [primary]
  primary:
    image: postgres:15
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: k7-primary-Zq
    configs:
      - source: replication
        target: /docker-entrypoint-initdb.d/replication.sh
    volumes: [primary:/var/lib/postgresql/data]
  standby:
    image: postgres:15
    environment:
      PGPASSWORD: k7-primary-Zq
    entrypoint: [bash, -c]
    command:
      - |
        [ -s $$PGDATA/PG_VERSION ] || until pg_basebackup -h primary -U shop -D $$PGDATA -R -c fast; do sleep 1; done
        chown -R nobody $$PGDATA && chmod 700 $$PGDATA
        exec setpriv --reuid nobody --regid nogroup --clear-groups postgres -k /tmp
    depends_on: [primary]
    volumes: [standby:/var/lib/postgresql/data]

configs:
  replication:
    content: echo 'host replication all all scram-sha-256' >>$$PGDATA/pg_hba.conf

volumes:
  primary:
  standby:
