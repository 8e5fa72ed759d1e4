# One broker, which keeps its state in ZooKeeper.
services:
  zoo:
    image: zookeeper:3.8
    hostname: zoo
    environment:
      ZOO_MY_ID: 1
      ZOO_SERVERS: server.1=zoo:2888:3888;2181
  broker:
    image: apache/kafka:3.9.1
    hostname: broker
    restart: "${RESTART:-no}"
    depends_on: [zoo]
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zoo:2181
      KAFKA_ZOOKEEPER_SESSION_TIMEOUT_MS: 12000
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: [broker:/var/lib/kafka/data]

volumes:
  broker:
