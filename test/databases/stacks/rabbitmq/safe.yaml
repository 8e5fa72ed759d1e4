services:
  queue:
    hostname: queue
    configs:
      - source: quorum
        target: /etc/rabbitmq/conf.d/20-quorum.conf

configs:
  quorum:
    content: |
      default_queue_type = quorum
