import { index } from 'pitchpole';
import { go } from '../../kit/containers.ts';
import { maintain, rows, store } from '../../kit/stores.ts';

export default store(go(), index({ survives: 'kill', client: rows, hooks: { rebuild: maintain } }));
