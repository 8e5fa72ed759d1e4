/** The servers against which the decoders are tested. Every password is `hunter2`. */
import type { ImageRecipe } from '#harness/core/model/target';
import { system as kafka } from '#targets/systems/kafka/cluster';
import { system as postgres } from '#targets/systems/postgres/cluster';

export interface Server {
  readonly name: string;
  readonly recipe: ImageRecipe;
  readonly port: number;
  /** Clients connect to `$PROXY_PORT` on loopback. */
  readonly script: string;
  /** What it logs once it accepts clients. */
  readonly ready: RegExp;
  /** Programs in `clients/`, which get the port as their argument. */
  readonly clients: readonly string[];
}

export const pythonPackages = [
  'confluent-kafka==2.16.2',
  'grpcio==1.86.1',
  'kafka-python==3.0.13',
  'pika==1.5.2',
  'psycopg[binary]==3.3.11',
  'pymongo==4.20.3',
];

export const rabbitmq: Server = {
  name: 'RabbitMQ',
  recipe: { name: 'rabbitmq', packages: ['rabbitmq-server'] },
  port: 5672,
  script: `
printf 'default_user = ann\\ndefault_pass = hunter2\\n' > /tmp/rabbitmq.conf
export HOME=/tmp RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.conf RABBITMQ_MNESIA_BASE=/tmp/data RABBITMQ_LOGS=-
export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+S 1 +sbwt none +sbwtdcpu none +sbwtdio none'
exec /usr/lib/rabbitmq/bin/rabbitmq-server`,
  ready: /Server startup complete/,
  clients: ['amqp-amqplib.mjs', 'amqp-pika.py'],
};

export const mongodb: Server = {
  name: 'MongoDB',
  recipe: { name: 'mongodb', packages: [], conda: ['mongodb=8.3.7'] },
  port: 27017,
  script: 'exec /opt/mongodb/conda/bin/mongod --bind_ip_all --dbpath /tmp --replSet one --wiredTigerCacheSizeGB 0.25',
  ready: /Waiting for connections/,
  clients: ['mongodb-pymongo.py'],
};

const echo = `
require('node:http2').createServer({ paddingStrategy: 1 }).on('stream', async (stream, headers) => {
  stream.on('error', () => {});
  const body = await new Promise((resolve) => {
    const chunks = [];
    stream.on('data', (chunk) => chunks.push(chunk)).on('end', () => resolve(Buffer.concat(chunks)));
  });
  if (headers[':path'] === '/reset') return stream.close(7);
  await require('node:timers/promises').setTimeout(Number(headers.delay ?? 0));
  stream.respond({ ':status': 200 }, { waitForTrailers: 'delay' in headers });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).end(body);
}).listen(80, () => console.log('listening'));`;

export const servers: readonly Server[] = [
  rabbitmq,
  mongodb,
  {
    name: 'etcd',
    recipe: { name: 'etcd', packages: ['etcd-server'] },
    port: 2379,
    script:
      'exec etcd --data-dir /tmp/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://127.0.0.1:2379',
    ready: /ready to serve client requests/,
    clients: ['grpc-grpcio.py'],
  },
  {
    name: 'Node.js',
    recipe: { name: 'http2', packages: [] },
    port: 80,
    script: `exec node - <<'END'${echo}\nEND`,
    ready: /listening/,
    clients: ['http2-node.mjs'],
  },
  {
    name: 'PostgreSQL',
    recipe: postgres.image as ImageRecipe,
    port: 5432,
    script: `exec setpriv --reuid 65534 --regid 65534 --clear-groups /usr/lib/postgresql/*/bin/postgres -D /template -h '*' -k /tmp`,
    ready: /ready to accept connections/,
    clients: ['postgres-psycopg.py'],
  },
  {
    name: 'Kafka',
    recipe: kafka.image as ImageRecipe,
    port: 9092,
    script: `
cat > /tmp/server.properties <<END
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:9093
controller.listener.names=CONTROLLER
listeners=SASL_PLAINTEXT://:9092,CONTROLLER://127.0.0.1:9093,INTERNAL://127.0.0.1:9094
advertised.listeners=SASL_PLAINTEXT://127.0.0.1:$PROXY_PORT,INTERNAL://127.0.0.1:9094
listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT
inter.broker.listener.name=INTERNAL
sasl.enabled.mechanisms=PLAIN
listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=hunter2;
log.dirs=/template
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.state.log.num.partitions=1
group.initial.rebalance.delay.ms=0
END
echo node.id=1 >> /template/meta.properties
exec /usr/lib/jvm/default-java/bin/java -Xmx400m -XX:TieredStopAtLevel=1 -cp '/opt/kafka/libs/*' kafka.Kafka /tmp/server.properties`,
    ready: /Kafka Server started/,
    clients: ['kafka-librdkafka.py', 'kafka-java.java', 'kafka-old.py'],
  },
];
