services:
  db:
    image: example/db
    deploy:
      resources:
        limits: { cpus: "0.35", pids: 200 }
        reservations: { cpus: 0.1, memory: 20M }
  cache:
    image: example/cache
    cpus: 1.5
    cpu_shares: 512
    mem_reservation: 64m
    memswap_limit: -1
    shm_size: 128mb
    pids_limit: "50"
