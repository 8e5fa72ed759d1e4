import { defineService, events } from 'pitchpole';
import { node, only, redis } from '../../kit/containers.ts';

const service = defineService({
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
    deliversWithin: '8s',
    survives: 'kill',
    client: { publish: ({ input, post }) => post(`/mails/${input}`), deadLetters: ({ get }) => get('/failed') },
  }),
});

export default only(service);
