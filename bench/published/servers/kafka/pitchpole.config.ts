// Kafka in KRaft mode: three combined nodes, one partition with three replicas, and acks=all.
import { type ContractCall, defineService, log } from 'pitchpole';
import { only, started } from '../kit.ts';
import { asAdmin, configEntries, hooks, topic } from './hooks.ts';
import { type Cluster, clusterOf, kafkaAt, type Producer, producerOf } from './kafkajs.ts';

type Call<Input = null> = ContractCall<Input, { readonly producer: Producer; readonly cluster: Cluster }>;

async function fetchPage(cluster: Cluster, from: number): Promise<{ offset: number; value: string }[]> {
  const broker = await cluster.findBroker({ nodeId: cluster.findTopicPartitionMetadata(topic)[0].leader });
  const partitions = [{ partition: 0, fetchOffset: String(from), maxBytes: 65_536 }];
  const { responses } = await broker.fetch({ maxWaitTime: 0, topics: [{ topic, partitions }] });
  const { messages } = responses[0].partitions[0];
  const records = messages.map(({ offset, value }) => ({ offset: Number(offset), value: String(value) }));
  return records.filter(({ offset }) => offset >= from);
}

async function firstOffset(cluster: Cluster): Promise<number> {
  const [found] = await cluster.fetchTopicsOffset([{ topic, partitions: [{ partition: 0 }], fromBeginning: true }]);
  return Number(found.partitions[0].offset);
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    // A broker exits if it cannot register within a minute of its start.
    container: (node) => ({ ...started(import.meta.url, 9092)(node), restart: { on: 'failure' } }),
    async assemble({ n1 }) {
      const topics = [{ topic, numPartitions: 1, replicationFactor: 3, configEntries }];
      await asAdmin(String(n1), (admin) => admin.createTopics({ topics }));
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
          try {
            return await fetchPage(cluster, input);
          } catch (error) {
            if (Object(error).type === 'OFFSET_OUT_OF_RANGE' && input < (await firstOffset(cluster))) return 'expired';
            throw error;
          }
        },
      },
      hooks,
    }),
  }),
);
