import { index } from 'pitchpole';
import { python } from '../../kit/containers.ts';
import { maintain, store, transactional } from '../../kit/stores.ts';

export default store(python(), index({ ...transactional, hooks: { rebuild: maintain } }));
