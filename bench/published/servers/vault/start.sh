cat >/tmp/vault.hcl <<END
disable_mlock = true
api_addr = "http://$NODE:8200"
cluster_addr = "https://$NODE:8201"
listener "tcp" {
  address = "0.0.0.0:8200"
  tls_disable = true
}
storage "raft" {
  path = "/data"
  node_id = "$NODE"
  performance_multiplier = 1
  snapshot_threshold = 100
  snapshot_interval = "5s"
  trailing_logs = 20
  retry_join { leader_api_addr = "http://n1:8200" }
}
END
exec vault server -config=/tmp/vault.hcl
