name: cluster
services:
  db:
    env_file: cluster/db.env
    deploy: { replicas: 3 }
