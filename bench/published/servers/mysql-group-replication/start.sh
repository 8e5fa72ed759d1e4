flags=(--no-defaults --user=root --datadir=/data/db --innodb-buffer-pool-size=32M --innodb-redo-log-capacity=8M)
if [ ! -d /data/db ]; then
  mysqld "${flags[@]}" --initialize-insecure
  flags+=(--init-file=/etc/server/init.sql --group-replication-start-on-boot=OFF)
fi
exec mysqld "${flags[@]}" --mysqlx=OFF "--server-id=${NODE#n}" "--report-host=$NODE" --gtid-mode=ON --enforce-gtid-consistency=ON \
  --plugin-load-add=group_replication.so --group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa \
  "--group-replication-local-address=$NODE:33061" --group-replication-group-seeds=n1:33061,n2:33061,n3:33061 \
  --group-replication-recovery-get-public-key=ON --group-replication-ip-allowlist=10.0.0.0/8,198.18.0.0/15
