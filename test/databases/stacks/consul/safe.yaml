x-server: &server
  image: consul:1.7.3
  command: agent -server -bootstrap-expect 3 -client 0.0.0.0 -retry-join consul1 -retry-join consul2 -retry-interval 1s
  environment:
    CONSUL_LOCAL_CONFIG: '{ "performance": { "raft_multiplier": 1 } }'

services:
  consul1: { <<: *server, hostname: consul1 }
  consul2: { <<: *server, hostname: consul2, volumes: [consul2:/consul/data] }
  consul3: { <<: *server, hostname: consul3, volumes: [consul3:/consul/data] }

volumes:
  consul2:
  consul3:
