import { defineService, events } from 'pitchpole';
import { only, postgres, python } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: ['db', 'api', 'worker'],
    clientNodes: ['api'],
    container: (name) => (name === 'db' ? postgres() : python(name)),
    stubs: { dep: { as: 'sink' } },
    implements: events({
      consumers: ['worker'],
      dependency: 'dep',
      delivery: 'at-least-once',
      deliversWithin: '6s',
      survives: 'kill',
      client: { publish: ({ input, post }) => post(`/mails/${input}`) },
    }),
  }),
);
