follow=()
[ "$NODE" = n1 ] || follow=(--slaveof 'n1 6666')
exec kvrocks --bind 0.0.0.0 --dir /data --log-dir stdout --pidfile /tmp/kvrocks.pid --workers 2 \
  --rocksdb.write_options.sync yes "${follow[@]}"
