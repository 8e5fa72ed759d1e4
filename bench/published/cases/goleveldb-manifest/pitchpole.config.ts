import { index } from 'pitchpole';
import { go } from '../../kit/containers.ts';
import { batches, store } from '../../kit/stores.ts';

export default store(
  go(),
  index({
    survives: 'power-loss',
    repairsTornWrites: true,
    atomicBatches: true,
    client: batches,
    hooks: { rebuild: ({ post }) => post('/maintain') },
  }),
);
