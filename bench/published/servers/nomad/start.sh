cat >/tmp/nomad.hcl <<END
name = "$NODE"
data_dir = "/data"
disable_update_check = true
advertise {
  http = "$(hostname -i)"
  rpc = "$(hostname -i)"
  serf = "$(hostname -i)"
}
server {
  enabled = true
  bootstrap_expect = 3
  raft_trailing_logs = 20
  server_join {
    retry_join = ["n1", "n2", "n3"]
    retry_interval = "1s"
  }
}
END
exec nomad agent -config /tmp/nomad.hcl
