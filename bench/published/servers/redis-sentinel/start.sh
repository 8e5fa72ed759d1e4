# Each process rewrites its own file when the primary changes.
if [ ! -s /data/redis.conf ]; then
  # With `resolve-hostnames`, a Sentinel may store an empty address for a primary that is down, and then cannot start.
  until host=$(getent hosts n1); do sleep 0.1; done
  primary=${host%% *}
  case $NODE in
    s*) printf '%s\n' "sentinel monitor test $primary 6379 2" \
      'sentinel down-after-milliseconds test 2000' 'sentinel failover-timeout test 5000' ;;
    n1) ;;
    *) echo "replicaof $primary 6379" ;;
  esac >/data/redis.conf
  sync
fi
case $NODE in
  s*) exec redis-server /data/redis.conf --sentinel --protected-mode no --port 6379 ;;
  *) exec redis-server /data/redis.conf --protected-mode no --dir /data --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 ;;
esac
