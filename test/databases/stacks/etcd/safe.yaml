services:
  etcd1: &member
    environment:
      ETCD_DATA_DIR: /etcd-data/etcd
  etcd2: *member
  etcd3: *member
