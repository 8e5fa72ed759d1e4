/** A `ReplicatedStateMachine` of jgroups-raft. */
import { consensus, defineService, type Target } from 'pitchpole';
import { smallJava } from '../containers.ts';

export const service = (nodes: number): Target =>
  defineService({
    name: 'service',
    nodes,
    container: (node, all) => ({ ...smallJava(node, all.join(',')), dataFolder: '/data' }),
    inspect: '/status',
    leads: (state) => state.leads === true && { term: Number(state.term) },
    implements: consensus({
      electionTimeout: '4s',
      survives: 'kill',
      client: {
        read: ({ key, get }) => get(`/get/${key}`),
        write: ({ key, input, post }) => post(`/put/${key}/${input}`),
      },
    }),
  });
