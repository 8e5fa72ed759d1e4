import { events } from 'pitchpole';
import { go } from '../../kit/containers.ts';
import { store, taken } from '../../kit/stores.ts';

export default store(go(), events({ ...taken, survives: 'kill' }));
