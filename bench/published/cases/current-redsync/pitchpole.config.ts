import { type ContractCall, defineService, lock } from 'pitchpole';
import { go, only, replicas } from '../../kit/containers.ts';

const ask =
  (action: string) =>
  ({ key, input, post }: ContractCall<{ readonly owner: string }>) =>
    post<boolean>(`/${key}/${action}/${input.owner}`);

export default only(
  defineService({
    name: 'service',
    ...replicas(go()),
    implements: lock({
      lease: '2s',
      freedWithin: '2s',
      survives: 'nothing',
      grantsWhenFree: true,
      // Five tries, with 50 to 250 ms between them.
      handsOverWithin: '250ms',
      minWait: '200ms',
      maxWait: '1s',
      client: { acquire: ask('acquire'), release: ask('release'), renew: ask('renew'), isHeld: ask('held') },
    }),
  }),
);
