import { index } from 'pitchpole';
import { go } from '../../kit/containers.ts';
import { maintain, rows, store } from '../../kit/stores.ts';

export default store(
  go(),
  index({
    survives: 'power-loss',
    repairsTornWrites: true,
    client: rows,
    hooks: { rebuild: maintain },
  }),
);
