if [ ! -s /data/meta/node_key ]; then
  mkdir -p /data/meta
  base64 -d <<<"$NODE_KEY" >/data/meta/node_key
  sync
fi
cat >/tmp/garage.toml <<END
metadata_dir = "/data/meta"
data_dir = "/data/blocks"
db_engine = "sqlite"
metadata_fsync = true
data_fsync = true
replication_factor = 3
rpc_bind_addr = "0.0.0.0:3901"
rpc_public_addr = "$(hostname -i):3901"
bootstrap_peers = $PEERS
rpc_secret = "$(printf '%064d' 0)"
[s3_api]
s3_region = "us-east-1"
api_bind_addr = "0.0.0.0:3900"
[admin]
api_bind_addr = "0.0.0.0:3903"
admin_token = "test"
END
exec garage -c /tmp/garage.toml server
