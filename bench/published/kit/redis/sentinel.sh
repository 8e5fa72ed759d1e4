# Each process rewrites its own file when the primary changes.
if [ ! -s /data/redis.conf ]; then
  until host=$(getent hosts n1); do sleep 0.1; done
  primary=${host%% *}
  [ "$KNOWN_BY" = address ] || primary=n1
  {
    case $KNOWN_BY-$NODE in
      name-s*) printf 'sentinel %s\n' 'resolve-hostnames yes' 'announce-hostnames yes' "announce-ip $NODE" ;;
      name-n*) echo "replica-announce-ip $NODE" ;;
    esac
    case $NODE in
      s*) printf 'sentinel %s\n' "monitor test $primary 6379 2" 'down-after-milliseconds test 2000' 'failover-timeout test 5000' ;;
      n1) ;;
      *) echo "replicaof $primary 6379" ;;
    esac
  } >/data/redis.conf
  sync
fi
server=$(command -v valkey-server || echo redis-server)
case $NODE in
  s*) exec "$server" /data/redis.conf --sentinel --protected-mode no --port 6379 ;;
  *) exec "$server" /data/redis.conf --protected-mode no --dir /data --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 ;;
esac
