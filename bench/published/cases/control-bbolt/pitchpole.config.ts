import { index } from 'pitchpole';
import { go } from '../../kit/containers.ts';
import { store, transactional } from '../../kit/stores.ts';

export default store(go(), index(transactional));
