import type { LogOptions } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { stream } from '../../kit/nats/stream.ts';

const records = { name: 'records', subjects: ['records'], num_replicas: 3 };
const consumer = { stream_name: 'records', config: { durable_name: 'reader', ack_policy: 'explicit' } };

const hooks = {
  maintain: {
    stepDown: ({ post }) => post('/api/STREAM.LEADER.STEPDOWN.records', {}),
    update: ({ post }) => post('/api/STREAM.UPDATE.records', { ...records, description: String(Date.now()) }),
    async consumer({ post }) {
      await post('/api/CONSUMER.CREATE.records.reader', consumer);
      await post('/api/CONSUMER.DELETE.records.reader');
    },
    async otherStream({ post }) {
      await post('/api/STREAM.CREATE.other', { name: 'other', num_replicas: 3 });
      await post('/api/STREAM.DELETE.other');
    },
  },
} satisfies LogOptions['hooks'];

export default only(stream('power-loss', {}, hooks));
