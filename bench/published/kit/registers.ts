/** The routes that our services around ZooKeeper and the Raft libraries share. */
import type { ConsensusOptions } from 'pitchpole';

export const registers = {
  read: ({ key, get }) => get(`/versioned/${key}`),
  write: ({ key, input, put }) => put(`/kv/${key}`, input),
  cas: ({ key, input, post }) => post(`/cas/${key}`, input),
  delete: ({ key, post }) => post(`/delete/${key}`),
} satisfies ConsensusOptions['client'];
