import { type ContractCall, defineService, lock } from 'pitchpole';
import { only, python, replicas } from '../../kit/containers.ts';

const ask =
  (action: string) =>
  ({ key, input, post }: ContractCall<{ readonly owner: string }>) =>
    post<boolean>(`/${key}/${action}/${input.owner}`);

const service = defineService({
  name: 'service',
  ...replicas(python()),
  implements: lock({
    lease: '2s',
    freedWithin: '2s',
    survives: 'nothing',
    grantsWhenFree: true,
    // A release wakes a waiter, but an expiry does not: that takes until its timeout.
    handsOverWithin: '1s',
    minWait: '1s',
    client: { acquire: ask('acquire'), release: ask('release'), renew: ask('renew') },
  }),
});

export default only(service);
