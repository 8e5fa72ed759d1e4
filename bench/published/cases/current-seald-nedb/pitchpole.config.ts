import { snapshot } from 'pitchpole';
import { node } from '../../kit/containers.ts';
import { bank, maintain, store } from '../../kit/stores.ts';

export default store(
  node(),
  snapshot({ survives: 'kill', loses: 'nothing', client: bank, hooks: { snapshot: maintain } }),
);
