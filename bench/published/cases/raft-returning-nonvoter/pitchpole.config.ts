import { cluster, hooks, readsAndWrites } from '../../kit/raft/cluster.ts';

export default cluster({
  client: readsAndWrites,
  hooks: { ...hooks, addLearner: ({ input, post }) => post(`/observe/${input}`) },
});
