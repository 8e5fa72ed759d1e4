/** Runs `stateless.mjs` in the simulator. */
import { type Contract, type ContractCall, defineService } from '../../api/index.ts';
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
