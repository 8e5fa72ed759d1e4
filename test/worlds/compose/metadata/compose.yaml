version: "3.9"
services:
  node:
    image: example/node
    labels: { tier: back, weight: 1.0, blank: null }
    annotations: [owner=shop, bare]
    logging: { driver: json-file, options: { max-file: 3 } }
    pull_policy: if_not_present
    stdin_open: true
    tty: true
