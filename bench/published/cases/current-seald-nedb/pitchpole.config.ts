import { snapshot } from 'pitchpole';
import { node } from '../../kit/containers.ts';
import { bank, store } from '../../kit/stores.ts';

export default store(
  node(),
  snapshot({ survives: 'kill', loses: 'nothing', client: bank, hooks: { snapshot: ({ post }) => post('/maintain') } }),
);
