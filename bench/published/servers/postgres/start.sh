as_server=(setpriv --reuid nobody --regid nogroup --clear-groups)
install -d -o nobody -m 700 "$PGDATA" /var/run/postgresql
if [ -s "$PGDATA/PG_VERSION" ]; then
  :
elif [ "$NODE" = n1 ]; then
  "${as_server[@]}" initdb --username postgres --auth trust
else
  # The checkpoint of the other standby's backup may recycle the log that this one needs.
  until "${as_server[@]}" pg_basebackup --host n1 --username postgres --pgdata "$PGDATA" --write-recovery-conf --checkpoint fast; do sleep 1; done
fi
exec "${as_server[@]}" postgres -h '*' -c hba_file=/etc/server/pg_hba.conf -c 'synchronous_standby_names=ANY 1 (*)'
