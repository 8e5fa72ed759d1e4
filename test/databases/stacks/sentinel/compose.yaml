# A primary, two replicas and three Sentinels. With IN_FILE=1, a replica has `replicaof` in a file on its volume.
# With ANNOUNCES=1, each Sentinel announces a port of the host, as for clients outside of Docker.
x-server: &server
  image: redis:7
  command:
    - bash
    - -ec
    - |
      touch redis.conf
      if [ -n "${IN_FILE:-}" ]; then
        [ -s redis.conf ] || echo "$${PRIMARY:+replicaof $$PRIMARY 6379}" >redis.conf
        PRIMARY=
      fi
      exec redis-server /data/redis.conf $${PRIMARY:+--replicaof $$PRIMARY 6379} --protected-mode no --appendonly yes --repl-diskless-sync-delay 0 ${FLAGS:-}

x-sentinel: &sentinel
  image: redis:7
  depends_on: [redis1, redis2, redis3]
  command:
    - bash
    - -ec
    - |
      [ -s sentinel.conf ] || cat >sentinel.conf <<END
      sentinel monitor shop $$(getent hosts redis1 | cut -d ' ' -f 1) 6379 2
      sentinel down-after-milliseconds shop ${DOWN_AFTER:-3000}
      sentinel failover-timeout shop 10000
      ${ANNOUNCES:+sentinel announce-ip 127.0.0.1}
      ${ANNOUNCES:+sentinel announce-port 2638$$NUMBER}
      END
      exec redis-server /data/sentinel.conf --sentinel --protected-mode no

services:
  redis1: *server
  redis2: { <<: *server, environment: { PRIMARY: redis1 }, depends_on: [redis1] }
  redis3: { <<: *server, environment: { PRIMARY: redis1 }, depends_on: [redis1] }
  sentinel1: { <<: *sentinel, environment: { NUMBER: 1 } }
  sentinel2: { <<: *sentinel, environment: { NUMBER: 2 } }
  sentinel3: { <<: *sentinel, environment: { NUMBER: 3 } }
