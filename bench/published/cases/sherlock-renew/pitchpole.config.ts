import { defineService, lock } from 'pitchpole';
import { only, python, replicas } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    ...replicas(python()),
    implements: lock({
      lease: '3s',
      freedWithin: '4s',
      grantsWhenFree: true,
      survives: 'nothing',
      client: {
        acquire: ({ key, input, post }) => post(`/${key}/acquire/${input.owner}`).then(() => true),
        renew: ({ key, input, post }) => post(`/${key}/renew/${input.owner}`),
        release: ({ key, input, post }) => post(`/${key}/release/${input.owner}`),
      },
    }),
  }),
);
