# A cluster of three. Without `ETCD_DATA_DIR`, each keeps its data beside its volume.
x-environment: &environment
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

services:
  etcd1:
    image: quay.io/coreos/etcd:v3.4.23
    command: etcd --name etcd1 --advertise-client-urls http://etcd1:2379 --initial-advertise-peer-urls http://etcd1:2380
    environment: *environment
    volumes: [etcd1:/etcd-data]
  etcd2:
    image: quay.io/coreos/etcd:v3.4.23
    command: etcd --name etcd2 --advertise-client-urls http://etcd2:2379 --initial-advertise-peer-urls http://etcd2:2380
    environment: *environment
    volumes: [etcd2:/etcd-data]
  etcd3:
    image: quay.io/coreos/etcd:v3.4.23
    command: etcd --name etcd3 --advertise-client-urls http://etcd3:2379 --initial-advertise-peer-urls http://etcd3:2380
    environment: *environment
    volumes: [etcd3:/etcd-data]

volumes:
  etcd1:
  etcd2:
  etcd3:
