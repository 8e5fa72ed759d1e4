module service

go 1.25.0

require go.etcd.io/raft/v3 v3.6.0

replace go.etcd.io/raft/v3 => ./raft
