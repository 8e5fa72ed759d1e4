import { describe, expect, it } from 'vitest';
import type { Target } from '../../harness/core/model/target.ts';
import type { Role, Round } from '../../harness/core/search/round.ts';
import type { Move } from '../../workloads/search/moves.ts';
import { sampled } from '../testing/sample.ts';
import { brokerOf, lockOf, queueOf } from './replicated.fixture.ts';
import { problemsOf, runsOf } from './simulated.ts';

const roundOf = (rate: number, delayMs: number, role: Role, move: Move): Round => ({
  kind: 'single faults',
  stream: 1,
  rate,
  steps: [{ stream: 1, trigger: { on: 'time' }, delayMs, role, move }],
  ending: 'read',
});

/** @param rounds Default: those of the seed. */
async function play(target: Target, scenario: string, rounds?: Round[], seed = 1): Promise<string[]> {
  const runs = await runsOf(target, scenario, seed, { isTrial: true, ...(rounds && { rounds }) });
  expect(runs).toHaveLength(1);
  return runs.flatMap(({ run }) => problemsOf(run));
}

describe.each([
  ['lock', lockOf, 'failover', 3, /double-grant/],
  ['queue with `take`', queueOf, 'generated', 10, /lost-event|duplicate-effect/],
  ['queue with consumers', brokerOf, 'generated', 40, /lost-event/],
] as const)('a %s that fails over', (_, serviceOf, scenario, rate, symptom) => {
  const partition = roundOf(rate, 900, 'any', { do: 'fault', kind: 'partition', choice: 0 });
  const restart = roundOf(rate, 1500, 'all', { do: 'restart', by: 'kill' });

  it('passes a partition and a restart', async () => {
    expect(await play(serviceOf(''), scenario, [partition, restart])).toEqual([]);
  });

  it('fails if both sides of a partition go on', async () => {
    expect((await play(serviceOf('drops-silent'), scenario, [partition])).join()).toMatch(symptom);
  });

  it('fails if its replicas forget their state', async () => {
    expect((await play(serviceOf('forgets'), scenario, [restart])).join()).toMatch(symptom);
  });

  it('passes drawn rounds', { timeout: 600_000 }, async () => {
    for (let seed = 1; seed <= sampled(10, 1); seed++)
      expect(await play(serviceOf(''), scenario, undefined, seed)).toEqual([]);
  });
});

describe('a lock whose lease runs during the wait', () => {
  const load = roundOf(3, 10_000, 'all', { do: 'silence' });

  it('fails if it is granted on a lease that is over', async () => {
    expect(await play(lockOf('waits grants-expired'), 'failover', [load])).toEqual(['expired-grant']);
  });

  it('passes if it checks that lease', async () => {
    expect(await play(lockOf('waits'), 'failover', [load])).toEqual([]);
  });
});

describe('the promise `failsOver`', () => {
  function scenariosOf({ patterns }: Target): string[] {
    const { controls = [], contract } = patterns.find(({ id }) => id === 'replicas/generated') ?? {};
    return [...controls.map(({ name }) => name), ...(contract?.skipped ?? []).map(({ because }) => because)];
  }

  it('adds the search to the sequences of a lock', () => {
    expect(scenariosOf(lockOf(''))).toEqual(['failover', 'generated']);
    expect(scenariosOf(lockOf('', {}))).toEqual(['generated']);
  });

  it('is named if a queue lacks it', () => {
    expect(scenariosOf(queueOf('', {}))).toEqual([expect.stringContaining('`failsOver`')]);
  });

  it('is named if a lock on several nodes lacks it', { tags: ['release'] }, async () => {
    const [sequences] = await runsOf(lockOf('', {}), 'generated');
    expect(JSON.stringify(sequences?.run.verdicts)).toContain('(`failsOver`: not promised)');
  });

  it('needs several nodes, and `electionTimeout` needs it', () => {
    expect(() => lockOf('', { failsOver: true }, 1)).toThrow('`failsOver` of `lock` needs several `nodes`.');
    expect(() => queueOf('', { electionTimeout: '1s' })).toThrow('needs the promise `failsOver`.');
  });
});
