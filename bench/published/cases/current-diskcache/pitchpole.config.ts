import { index } from 'pitchpole';
import { python } from '../../kit/containers.ts';
import { rows, store } from '../../kit/stores.ts';

export default store(python(), index({ survives: 'kill', client: rows }));
