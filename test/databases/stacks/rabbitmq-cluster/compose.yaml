# Three nodes, whose queues are classic unless the application asks for others.
x-node: &node
  image: rabbitmq:4.2
  environment: { RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: -setcookie shop -kernel net_ticktime 8 }
  configs:
    - source: peers
      target: /etc/rabbitmq/conf.d/20-peers.conf

services:
  mq1: { <<: *node, hostname: mq1 }
  mq2: { <<: *node, hostname: mq2 }
  mq3: { <<: *node, hostname: mq3 }

configs:
  peers:
    content: |
      cluster_formation.peer_discovery_backend = classic_config
      cluster_formation.classic_config.nodes.1 = rabbit@mq1
      cluster_formation.classic_config.nodes.2 = rabbit@mq2
      cluster_formation.classic_config.nodes.3 = rabbit@mq3
