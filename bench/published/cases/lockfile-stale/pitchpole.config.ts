import { defineService, lock } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    implements: lock({
      lease: '3s',
      survives: 'nothing',
      ...documented({ freedWithin: '4s', grantsWhenFree: true }),
      client: {
        acquire: ({ key, input, post }) => post(`/${key}/acquire/${input.owner}`),
        release: ({ key, input, post }) => post(`/${key}/release/${input.owner}`),
      },
    }),
  }),
);
