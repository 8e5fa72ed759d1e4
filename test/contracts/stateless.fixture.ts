/** Runs `stateless.mjs` in the simulator. */
import { type Contract, type ContractCall, cache, defineService, lock } from '../../api/index.ts';
import type { Holder } from '../../workloads/contracts/lock/options.ts';

export const route =
  <Result>(name: string) =>
  ({ key, input, post }: ContractCall<unknown>) =>
    post<Result>(`/${name}/${key}/${(input as Holder | null)?.owner ?? ''}`);

export const serviceOf = (contract: Contract, BUG: string) =>
  defineService({
    name: 'stateless',
    programs: { app: { entry: new URL('./stateless.mjs', import.meta.url), ports: [80], environment: { BUG } } },
    stubs: { v1: { as: 'backend' }, v2: { as: 'backend' } },
    implements: contract,
  });

export const leases = lock({
  lease: '2s',
  freedWithin: '2s',
  grantsWhenFree: true,
  survives: 'nothing',
  client: { acquire: route('tryAcquire'), release: route('releaseOwn'), renew: route('renew') },
});

export const items = cache({
  dependency: 'v1',
  ttl: '2s',
  keepsFor: '2s',
  loadsPerMiss: 1,
  readsThrough: true,
  forgetsFailures: true,
  client: { read: route('read') },
});
