x-limits: &limits { mem_limit: 128m, restart: always }
x-node: &node
  image: example/node
  restart: "no"
  environment: &variables { ROLE: follower, PEERS: "first,second" }
services:
  first:
    environment:
      ROLE: leader
      <<: *variables
    <<: [*node, *limits]
  second: *node
