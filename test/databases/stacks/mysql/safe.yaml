services:
  source:
    command: >-
      --server-id=1 --gtid-mode=ON --enforce-gtid-consistency=ON --plugin-load-add=semisync_source.so
      --loose-rpl-semi-sync-source-enabled=ON --loose-rpl-semi-sync-source-timeout=36000000
  replica:
    command: >-
      --server-id=2 --gtid-mode=ON --enforce-gtid-consistency=ON --read-only=ON --relay-log=relay --sync-relay-log=1
      --plugin-load-add=semisync_replica.so --loose-rpl-semi-sync-replica-enabled=ON
