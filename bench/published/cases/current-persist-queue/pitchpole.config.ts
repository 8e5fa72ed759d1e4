import { events } from 'pitchpole';
import { python } from '../../kit/containers.ts';
import { store, taken } from '../../kit/stores.ts';

export default store(python(), events({ ...taken, survives: 'kill' }));
