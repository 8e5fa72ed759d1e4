case $NODE in
  e*) exec etcd --name "$NODE" --data-dir /data/etcd --logger zap --log-level warn \
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$NODE:2379" \
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$NODE:2380" \
    --initial-cluster e1=http://e1:2380,e2=http://e2:2380,e3=http://e3:2380 --heartbeat-interval 250 --election-timeout 1250 ;;
esac
install -d -o nobody /data
# A process that was killed leaves this, and its number may be another's by now.
rm -f /data/postgres/postmaster.pid
cat >/tmp/patroni.yml <<END
scope: test
name: $NODE
restapi: { listen: "0.0.0.0:8008", connect_address: "$NODE:8008" }
etcd3: { hosts: "e1:2379,e2:2379,e3:2379" }
watchdog: { mode: "off" }
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 6
    $SETTINGS
    postgresql:
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      remove_data_directory_on_diverged_timelines: true
      parameters: { wal_keep_size: 64MB, shared_buffers: 16MB, unix_socket_directories: /tmp }
  initdb: [{ encoding: UTF8 }, data-checksums, { wal-segsize: "1" }]
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "$NODE:5432"
  data_dir: /data/postgres
  pg_hba: ["local all all trust", "host all all all trust", "host replication all all trust"]
  authentication: { replication: { username: replicator }, superuser: { username: postgres } }
  basebackup: [{ checkpoint: fast }]
END
export PYTHONPATH=/app/site
exec setpriv --reuid nobody --regid nogroup --clear-groups python3 -m patroni /tmp/patroni.yml
