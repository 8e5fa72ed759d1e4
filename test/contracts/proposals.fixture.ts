/** Runs `proposals.mjs` in the simulator, with the required promises and any others. */
import { batch, bulkhead, type Contract, defineService, retry } from '../../api/index.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { proposedIn } from '../../reports/unpromised.ts';
import { runsOf } from './simulated.ts';
import { route } from './stateless.fixture.ts';

const serviceOf = (contract: Contract, BUG: string): Target =>
  defineService({
    name: 'guards',
    programs: { app: { entry: new URL('./proposals.mjs', import.meta.url), ports: [80], environment: { BUG } } },
    stubs: { v1: { as: 'sink' } },
    implements: contract,
  });

export const retrier = (more: object, bug = 'none'): Target =>
  serviceOf(retry({ dependency: 'v1', attempts: 3, client: { call: route('retry') }, ...more }), bug);

export const pool = (more: object): Target =>
  serviceOf(bulkhead({ dependency: 'v1', concurrency: 2, client: { call: route('pool') }, ...more }), 'none');

export const batcher = (more: object, bug = 'none'): Target =>
  serviceOf(
    batch({
      dependency: 'v1',
      maxWait: '500ms',
      acknowledges: 'buffered',
      client: { submit: route('submit') },
      ...more,
    }),
    bug,
  );

export async function proposalsFor(target: Target, only?: string): Promise<ReturnType<typeof proposedIn>> {
  const runs = await runsOf(target, only);
  return proposedIn(runs.map(({ scenario, run }) => ({ scenario, verdicts: run.verdicts })));
}
