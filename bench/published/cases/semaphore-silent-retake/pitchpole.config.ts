import { defineService, lock } from 'pitchpole';
import { documented, node, only, replicas } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    ...replicas(node()),
    implements: lock({
      lease: '2s',
      renewsItself: true,
      survives: 'nothing',
      ...documented({ grantsWhenFree: true }),
      // no `freedWithin`: a lock lasts as long as its holder's process
      client: {
        acquire: ({ key, input, post }) => post(`/${key}/acquire/${input.owner}`),
        release: ({ key, input, post }) => post(`/${key}/release/${input.owner}`),
        isHeld: ({ key, input, get }) => get(`/${key}/held/${input.owner}`),
      },
    }),
  }),
);
