# Three brokers that are also the controllers.
x-environment: &environment
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
  KAFKA_DEFAULT_REPLICATION_FACTOR: ${REPLICAS:-3}
  KAFKA_BROKER_SESSION_TIMEOUT_MS: ${SESSION_MS:-5000}

services:
  kafka1: { image: "apache/kafka:4.3.1", hostname: kafka1, environment: { <<: *environment, KAFKA_NODE_ID: 1 } }
  kafka2: { image: "apache/kafka:4.3.1", hostname: kafka2, environment: { <<: *environment, KAFKA_NODE_ID: 2 } }
  kafka3: { image: "apache/kafka:4.3.1", hostname: kafka3, environment: { <<: *environment, KAFKA_NODE_ID: 3 } }
