name: ignored
services:
  queue:
    image: example/queue:$TAG
    environment: [DEPTH]
    volumes: ["./compose.yaml:/etc/queue.yaml:ro", "messages:/messages"]
volumes:
  messages:
