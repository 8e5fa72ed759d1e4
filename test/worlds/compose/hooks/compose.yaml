services:
  api:
    image: example/api
    post_start:
      - { command: chown -R "1000" /data, user: root, working_dir: /, environment: [MODE=fast] }
    pre_stop:
      - command: [./drain]
