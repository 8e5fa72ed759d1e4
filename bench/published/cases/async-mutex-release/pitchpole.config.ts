import { defineService, lock } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => node(),
    implements: lock({
      lease: 'none',
      fair: true,
      grantsWhenFree: true,
      handsOverWithin: '500ms',
      survives: 'nothing',
      client: {
        acquire: ({ key, input, post }) => post(`/${key}/acquire/${input.owner}`),
        release: ({ key, input, post }) => post(`/${key}/release/${input.owner}`),
      },
    }),
  }),
);
