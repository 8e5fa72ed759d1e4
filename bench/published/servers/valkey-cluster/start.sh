cd /data
exec valkey-server --protected-mode no --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 \
  --cluster-enabled yes --cluster-node-timeout 2000 --cluster-allow-replica-migration no
