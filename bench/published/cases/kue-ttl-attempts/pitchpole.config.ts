import { defineService, events } from 'pitchpole';
import { documented, node, only, redis } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: ['redis', 'api', 'worker'],
    clientNodes: ['api'],
    container: (name) => (name === 'redis' ? redis() : node(name)),
    stubs: { dep: { as: 'sink' } },
    implements: events({
      consumers: ['worker'],
      dependency: 'dep',
      delivery: 'at-least-once',
      deliversWithin: '6s',
      survives: 'nothing', // its documentation warns that a lost connection to Redis can leave jobs stuck
      ...documented({ skipsPoison: true }),
      client: { publish: ({ input, post }) => post(`/mails/${input}`), deadLetters: ({ get }) => get('/failed') },
    }),
  }),
);
