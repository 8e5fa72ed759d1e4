import type { ConsensusOptions } from 'pitchpole';

export const hooks: NonNullable<ConsensusOptions['hooks']> = {
  snapshot: ({ post }) => post('/snapshot'),
  transfer: ({ input, post }) => post(`/transfer/${input}`),
  leave: ({ input, post }) => post(`/leave/${input}`),
  join: ({ input, post }) => post(`/join/${input}`),
};
