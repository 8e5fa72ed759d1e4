services:
  cache:
    command: redis-server --requirepass r9-cache-Vt --appendonly yes --appendfsync always
