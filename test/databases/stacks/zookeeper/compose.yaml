# An ensemble of three. Each has a volume for its snapshots, but none for its log.
services:
  zoo1:
    image: zookeeper:3.8
    hostname: zoo1
    restart: always
    environment:
      ZOO_MY_ID: 1
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    volumes: [zoo1:/data]
  zoo2:
    image: zookeeper:3.8
    hostname: zoo2
    restart: always
    environment:
      ZOO_MY_ID: 2
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    volumes: [zoo2:/data]
  zoo3:
    image: zookeeper:3.8
    hostname: zoo3
    restart: always
    environment:
      ZOO_MY_ID: 3
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    volumes: [zoo3:/data]

volumes:
  zoo1:
  zoo2:
  zoo3:
