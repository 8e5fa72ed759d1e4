services:
  api:
    image: example/api
    deploy:
      labels: [tier=front]
      endpoint_mode: dnsrr
      restart_policy: { condition: any, delay: 1500ms, window: 2m }
      update_config: { parallelism: 0, delay: 10s, monitor: 0s, order: start-first, max_failure_ratio: 0.2 }
      placement:
        constraints: [node.role==worker]
        preferences: [{ spread: node.labels.zone }]
        max_replicas_per_node: 1
      resources:
        reservations:
          devices:
            - { capabilities: [gpu], driver: nvidia }
            - { capabilities: [gpu], device_ids: ["0"] }
            - { capabilities: [gpu], count: 2 }
  plain:
    image: example/api
    deploy:
