import { consensus, defineService } from 'pitchpole';
import { only, python } from '../../kit/containers.ts';
import { registers } from '../../kit/registers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node, nodes) => ({
      ...python(),
      command: ['python3', '/app/kv.py', node, nodes.join()],
      dataFolder: '/data',
    }),
    inspect: '/status',
    leads: (state) => state.leader === true && { term: Number(state.term) },
    implements: consensus({
      electionTimeout: '1.4s',
      survives: 'kill',
      client: registers,
      // Not `snapshot`, because it returns before the compaction has ended.
      hooks: { maintain: ({ post }) => post('/compact') },
    }),
  }),
);
