// Kafka in KRaft mode: three combined nodes, one partition with three replicas, and acks=all.
import { type ContractCall, defineService, log } from 'pitchpole';
import { only, started } from '../kit.ts';
import { type Cluster, clusterOf, kafkaAt, type Producer, producerOf } from './kafkajs.ts';

type Call<Input = null> = ContractCall<Input, { readonly producer: Producer; readonly cluster: Cluster }>;

const topic = 'test';

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 9092),
    async assemble({ n1 }) {
      const admin = kafkaAt(String(n1)).admin();
      await admin.connect();
      const configEntries = [{ name: 'min.insync.replicas', value: '2' }];
      const topics = [{ topic, numPartitions: 1, replicationFactor: 3, configEntries }];
      await admin.createTopics({ topics }).finally(() => admin.disconnect());
      return 'the topic exists';
    },
    implements: log({
      survives: 'kill',
      failsOver: true,
      electionTimeout: '5s',
      client: {
        async open({ node, address }: ContractCall) {
          const kafka = kafkaAt(address(node));
          const [producer, cluster] = [producerOf(kafka), clusterOf(kafka)];
          await Promise.all([producer.connect(), cluster.connect()]);
          await cluster.addTargetTopic(topic);
          return { producer, cluster };
        },
        close: ({ session }: Call) => Promise.all([session.producer.disconnect(), session.cluster.disconnect()]),
        async append({ session, input }: Call<string>) {
          const [{ baseOffset }] = await session.producer.send({ topic, acks: -1, messages: [{ value: input }] });
          return Number(baseOffset);
        },
        async poll({ session: { cluster }, input }: Call<number>) {
          const broker = await cluster.findBroker({ nodeId: cluster.findTopicPartitionMetadata(topic)[0].leader });
          const partitions = [{ partition: 0, fetchOffset: String(input), maxBytes: 65_536 }];
          const { responses } = await broker.fetch({ maxWaitTime: 0, topics: [{ topic, partitions }] });
          const records = responses[0].partitions[0].messages.map(({ offset, value }) => ({
            offset: Number(offset),
            value: String(value),
          }));
          return records.filter(({ offset }) => offset >= input);
        },
      },
    }),
  }),
);
