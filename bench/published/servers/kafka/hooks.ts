/** What an administrator does to the topic. Each hook has a connection of its own. */
import type { ContractCall, LogOptions } from 'pitchpole';
import { waitFor } from '../kit.ts';
import { type Admin, kafkaAt } from './kafkajs.ts';

export const topic = 'test';
/** Segments roll often, so that a trim deletes files. */
export const configEntries = [
  { name: 'min.insync.replicas', value: '2' },
  { name: 'segment.ms', value: '5000' },
];

const brokers = [1, 2, 3];
const topicResource = 2;

export async function asAdmin(address: string, act: (admin: Admin) => Promise<unknown>): Promise<void> {
  const admin = kafkaAt(address).admin();
  await admin.connect();
  await act(admin).finally(() => admin.disconnect());
}

const hook =
  <Input>(act: (admin: Admin, input: Input) => Promise<unknown>) =>
  ({ node, address, input }: ContractCall<Input>): Promise<void> =>
    asAdmin(address(node), (admin) => act(admin, input));

async function reassign(admin: Admin, replicas: readonly number[]): Promise<void> {
  await admin.alterPartitionReassignments({ topics: [{ topic, partitionAssignment: [{ partition: 0, replicas }] }] });
  await waitFor('the reassignment', 500, async () => {
    const [now] = (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions;
    return now.replicas.length === replicas.length && replicas.every((broker) => now.isr.includes(broker));
  });
}

export const hooks = {
  trim: hook(async (admin, offset: number) => {
    // kafkajs looks for the leader in metadata that a new connection has not loaded yet.
    await admin.fetchTopicOffsets(topic);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: String(offset) }] });
  }),
  leave: hook((admin, node: string) =>
    reassign(
      admin,
      brokers.filter((broker) => `n${broker}` !== node),
    ),
  ),
  join: hook((admin) => reassign(admin, brokers)),
  maintain: {
    configure: hook((admin) =>
      admin.alterConfigs({ resources: [{ type: topicResource, name: topic, configEntries }] }),
    ),
    otherTopic: hook(async (admin) => {
      await admin.createTopics({ topics: [{ topic: 'other', numPartitions: 1, replicationFactor: 2 }] });
      await admin.deleteTopics({ topics: ['other'] });
    }),
  },
} satisfies LogOptions['hooks'];
