services:
  api: { image: example/api }
  metrics: { image: example/metrics, profiles: [monitoring, debug] }
  shell:
    image: example/shell
    profiles: [tools]
    env_file: absent.env
    volumes: ["history:/history"]
volumes:
  history:
