services:
  limited:
    image: example/node
    deploy:
      restart_policy: { condition: on-failure, max_attempts: 4 }
  any:
    image: example/node
    deploy:
      restart_policy: { condition: any }
  never:
    image: example/node
    deploy:
      restart_policy: { condition: none, max_attempts: 0 }
