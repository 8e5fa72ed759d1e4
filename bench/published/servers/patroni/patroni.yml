scope: test
restapi: { listen: "0.0.0.0:8008" }
etcd3: { host: "etcd:2379" }
watchdog: { mode: "off" }
bootstrap:
  dcs:
    ttl: 10
    loop_wait: 2
    retry_timeout: 3
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      parameters: { wal_keep_size: 256MB, shared_buffers: 32MB }
  initdb: [{ encoding: UTF8 }, data-checksums]
  pg_hba: ["local all all trust", "host all all all trust", "host replication all all trust"]
postgresql:
  listen: "0.0.0.0:5432"
  data_dir: /data/postgres
  authentication: { replication: { username: replicator }, superuser: { username: postgres } }
  basebackup: [{ checkpoint: fast }]
