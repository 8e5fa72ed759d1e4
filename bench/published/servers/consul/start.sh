exec consul agent -server -node "$NODE" -data-dir /data -bootstrap-expect 3 -client 0.0.0.0 -advertise "$(hostname -i)" \
  -retry-join n1 -retry-join n2 -retry-join n3 -retry-interval 1s -disable-host-node-id \
  -hcl 'disable_update_check = true' -hcl 'performance { raft_multiplier = 1 }'
