import { index } from 'pitchpole';
import { python } from '../../kit/containers.ts';
import { batches, store } from '../../kit/stores.ts';

export default store(
  python(),
  index({ survives: 'power-loss', repairsTornWrites: true, atomicBatches: true, client: batches }),
);
