import { defineService, lock } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    implements: lock({
      lease: 'none',
      survives: 'nothing',
      ...documented({ fair: true, grantsWhenFree: true, handsOverWithin: '500ms' }),
      client: {
        acquire: ({ key, input, post }) => post(`/${key}/acquire/${input.owner}`),
        release: ({ key, input, post }) => post(`/${key}/release/${input.owner}`),
      },
    }),
  }),
);
