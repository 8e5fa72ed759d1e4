cd /data
exec "$(command -v valkey-server || echo redis-server)" --protected-mode no --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 \
  --auto-aof-rewrite-min-size 16kb --repl-backlog-size 16kb \
  --cluster-enabled yes --cluster-node-timeout 2000 --cluster-allow-replica-migration no
