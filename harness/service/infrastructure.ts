/** Tells an application from the servers and tools that run beside it, by their usual names and ports. */
import { repositoryOf } from '../core/util/image-choice.ts';

const products = [
  // Databases, caches and coordination
  'postgres postgresql postgis pgvector timescaledb pgbouncer mysql mariadb mssql mongo mongodb cassandra scylla cockroach',
  'clickhouse influxdb couchdb neo4j dynamodb redis valkey keydb dragonfly memcached etcd consul zookeeper vault',
  // Search and storage
  'elasticsearch opensearch solr meilisearch typesense qdrant weaviate minio seaweedfs azurite localstack',
  // Brokers and mail
  'rabbitmq kafka redpanda nats activemq pulsar mosquitto temporal mailhog mailpit maildev mailcatcher smtp4dev',
  // Monitoring
  'jaeger jaegertracing zipkin prometheus alertmanager grafana loki tempo kibana logstash fluentd otel opentelemetry cadvisor exporter',
  // Consoles and tools
  'adminer pgadmin pgweb phpmyadmin redisinsight kafdrop flower portainer swagger keycloak',
  'tika gotenberg clamav chrome selenium ollama wiremock certbot watchtower',
].flatMap((line) => line.split(' '));

const product = `(${products.join('|')})\\d*`;
const inImage = new RegExp(`(^|/)(cp-|eclipse-)?${product}($|[-_/])|-exporter$`, 'i');
const asName = new RegExp(`(^|[-_])(${product}|db|database)([-_]\\d+)?$`, 'i');

/** @param image leave it out if the project builds it, since it may be named after a project such as `redis-demo` */
export const isInfrastructure = (service: string, image = ''): boolean =>
  asName.test(service) || inImage.test(repositoryOf(image));

/** The standard ports of SSH, databases, brokers, mail servers and debuggers. */
const nonHttpPorts = [
  22, 25, 1025, 1433, 1883, 2181, 3306, 4222, 5005, 5432, 5672, 5678, 6379, 9042, 9092, 9229, 11_211, 26_257, 27_017,
];

export const maySpeakHttp = (port: number): boolean => !nonHttpPorts.includes(port);
