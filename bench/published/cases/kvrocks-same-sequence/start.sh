# The hooks have Kvrocks rewrite this file when its primary changes.
if [ ! -s /data/kvrocks.conf ]; then
  printf '%s\n' 'bind 0.0.0.0' 'dir /data' 'log-dir stdout' 'pidfile /tmp/kvrocks.pid' 'workers 2' \
    'rocksdb.write_options.sync yes' "use-rsid-psync $1" >/data/kvrocks.conf
  [ "$NODE" = n1 ] || echo 'slaveof n1 6666' >>/data/kvrocks.conf
  sync
fi
exec kvrocks -c /data/kvrocks.conf
