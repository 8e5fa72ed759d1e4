import { consensus, defineService } from 'pitchpole';
import { only, go as program } from '../../kit/containers.ts';
import { hooks } from '../../kit/raft/cluster.ts';
import { registers } from '../../kit/registers.ts';

// openraft 0.9 cannot hand over.
const { snapshot, leave, join } = hooks;

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: (node, nodes) => ({
      ...program(node, ...nodes),
      environment: { EARLY_PURGE: process.env.EARLY_PURGE ?? '0' },
      dataFolder: '/data',
    }),
    inspect: '/status',
    // With its default features, one term may have several leaders in turn.
    leads: (state) => state.leads === true,
    progress: ({ applied }) => Number(applied),
    implements: consensus({
      // A follower waits for the leader's lease and then for its own timeout, each of at most 1 s.
      electionTimeout: '2s',
      survives: 'power-loss',
      repairsTornWrites: true,
      client: registers,
      hooks: { snapshot, leave, join },
    }),
  }),
);
