# Two servers under Patroni, with one member of etcd.
x-server: &server
  image: patroni:3.1
  restart: on-failure
  depends_on: [etcd]
  environment:
    DCS: "${DCS:-ttl: 20}"

services:
  etcd:
    image: patroni:3.1
    command: etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
  db1: { <<: *server, hostname: db1 }
  db2: { <<: *server, hostname: db2 }
