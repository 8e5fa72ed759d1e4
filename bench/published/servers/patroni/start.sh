if [ "$NODE" = etcd ]; then
  exec etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
fi
install -d -o nobody /data /var/run/postgresql
# A process that was killed leaves this, and its number may be another's by now.
rm -f /data/postgres/postmaster.pid
export PATRONI_NAME=$NODE PATRONI_RESTAPI_CONNECT_ADDRESS=$NODE:8008 PATRONI_POSTGRESQL_CONNECT_ADDRESS=$NODE:5432 HOME=/tmp
exec setpriv --reuid nobody --regid nogroup --clear-groups patroni /etc/server/patroni.yml
