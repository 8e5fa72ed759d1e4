command -v awk >/dev/null || ln -s mawk /usr/bin/awk
mkdir -p /data/db /run/mysqld
flags=(--no-defaults --user=root --datadir=/data/db --innodb-buffer-pool-size=32M --innodb-log-file-size=8M)
first=()
if [ ! -d /data/db/mysql ] && [ "$NODE" = n1 ]; then
  mariadb-install-db "${flags[@]}" --skip-test-db --force >/dev/null
  sync
  printf '%s\n' 'CREATE DATABASE test;' 'CREATE USER test;' 'GRANT ALL ON test.* TO test;' >/tmp/init.sql
  first=(--init-file=/tmp/init.sql --wsrep-new-cluster)
fi
flags+=(--skip-name-resolve --wsrep-on=ON --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-cluster-address=gcomm://n1,n2,n3
  "--wsrep-node-address=$(hostname -i)" --binlog-format=ROW --innodb-autoinc-lock-mode=2 --wsrep-provider-options=gcache.size=8M)
# As galera_recovery does.
if [ -f /data/db/grastate.dat ]; then
  position=$(mariadbd "${flags[@]}" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p')
  flags+=(${position:+--wsrep-start-position=$position})
fi
exec mariadbd "${flags[@]}" "${first[@]}"
