import { snapshot } from 'pitchpole';
import { python } from '../../kit/containers.ts';
import { bank, maintain, store } from '../../kit/stores.ts';

export default store(
  python(),
  snapshot({ survives: 'kill', loses: 'nothing', client: bank, hooks: { snapshot: maintain } }),
);
