import { index } from 'pitchpole';
import { node } from '../../kit/containers.ts';
import { rows, store } from '../../kit/stores.ts';

export default store(node(), index({ survives: 'kill', client: rows }));
