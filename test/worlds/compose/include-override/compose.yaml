include: [store.yaml]
services:
  db:
    shm_size: 256mb
    environment: [ZONE=north]
    ports: [81]
