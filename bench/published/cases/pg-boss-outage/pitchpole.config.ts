import { defineService, events } from 'pitchpole';
import { node, only, postgres } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: ['db', 'api', 'worker'],
    clientNodes: ['api'],
    container: (name) => (name === 'db' ? postgres() : node(name)),
    stubs: { dep: { as: 'sink' } },
    implements: events({
      consumers: ['worker'],
      dependency: 'dep',
      delivery: 'at-least-once',
      deliversWithin: '8s',
      survives: 'kill',
      client: { publish: ({ input, post }) => post(`/mails/${input}`) },
    }),
  }),
);
