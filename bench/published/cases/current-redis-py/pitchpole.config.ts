import { type ContractCall, defineService, lock } from 'pitchpole';
import { only, python, replicas } from '../../kit/containers.ts';

const ask =
  (action: string) =>
  ({ key, input, post }: ContractCall<{ readonly owner: string }>) =>
    post<boolean>(`/${key}/${action}/${input.owner}`);

export default only(
  defineService({
    name: 'service',
    ...replicas(python()),
    implements: lock({
      lease: '2s',
      freedWithin: '2s',
      survives: 'nothing',
      grantsWhenFree: true,
      // It polls every 100 ms, and gives up if the next poll would come too late.
      handsOverWithin: '100ms',
      minWait: '900ms',
      maxWait: '1s',
      client: { acquire: ask('acquire'), release: ask('release'), renew: ask('renew'), isHeld: ask('held') },
    }),
  }),
);
