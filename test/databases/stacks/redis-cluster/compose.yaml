# Three primaries with a replica each. The job names them by their fixed addresses.
x-server: &server
  image: redis:7
  command: redis-server --cluster-enabled yes --cluster-node-timeout ${TIMEOUT_MS:-3000} --appendonly yes --repl-diskless-sync-delay 0

services:
  redis1: { <<: *server, networks: { default: { ipv4_address: 172.29.7.11 } } }
  redis2: { <<: *server, networks: { default: { ipv4_address: 172.29.7.12 } } }
  redis3: { <<: *server, networks: { default: { ipv4_address: 172.29.7.13 } } }
  redis4: { <<: *server, networks: { default: { ipv4_address: 172.29.7.14 } } }
  redis5: { <<: *server, networks: { default: { ipv4_address: 172.29.7.15 } } }
  redis6: { <<: *server, networks: { default: { ipv4_address: 172.29.7.16 } } }
  create:
    image: redis:7
    depends_on: [redis1, redis2, redis3, redis4, redis5, redis6]
    restart: on-failure
    command: >-
      redis-cli --cluster create --cluster-replicas 1 --cluster-yes
      172.29.7.11:6379 172.29.7.12:6379 172.29.7.13:6379 172.29.7.14:6379 172.29.7.15:6379 172.29.7.16:6379

networks:
  default:
    ipam:
      config: [{ subnet: 172.29.0.0/16 }]
