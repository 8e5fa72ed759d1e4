import { log } from 'pitchpole';
import { go } from '../../kit/containers.ts';
import { records, store } from '../../kit/stores.ts';

export default store(
  go(),
  log({
    survives: 'power-loss',
    client: records,
    hooks: { trim: ({ input, post }) => post('/trim', { before: input }) },
  }),
);
