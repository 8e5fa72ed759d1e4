import { index } from 'pitchpole';
import { go } from '../../kit/containers.ts';
import { maintain, store, transactional } from '../../kit/stores.ts';

export default store(go(), index({ ...transactional, hooks: { rebuild: maintain } }));
