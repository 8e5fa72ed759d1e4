import { index } from 'pitchpole';
import { python } from '../../kit/containers.ts';
import { store, transactional } from '../../kit/stores.ts';

export default store(python(), index(transactional));
