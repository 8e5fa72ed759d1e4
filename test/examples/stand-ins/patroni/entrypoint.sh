# Patroni has no official image. This one finds its store at `etcd`, and takes the settings of its cluster from DCS.
set -euo pipefail

export PATRONI_CONFIGURATION="
scope: shop
name: $HOSTNAME
restapi: { listen: '0.0.0.0:8008', connect_address: '$HOSTNAME:8008' }
etcd3: { host: 'etcd:2379' }
bootstrap:
  dcs: { loop_wait: 3, retry_timeout: 5, postgresql: { use_pg_rewind: true }, $DCS }
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $HOSTNAME:5432
  data_dir: /data/postgres
  authentication: { superuser: { username: postgres }, replication: { username: replicator } }
  parameters: { unix_socket_directories: /tmp }
  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
"
rm -f /data/postgres/postmaster.pid
exec python3 -m patroni
