import { describe, expect, it } from 'vitest';
import type { LogOptions } from '../../api/index.ts';
import type { Round, RoundStep } from '../../harness/core/search/round.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { contracts, serviceOf } from './minority.fixture.ts';
import { problemsOf, runsOf } from './simulated.ts';

const hooks: LogOptions['hooks'] = {
  leave: ({ input, post }) => post(`/leave/${input}`),
  join: ({ input, post }) => post(`/join/${input}`),
};

const after = (delayMs: number, role: RoundStep['role'], move: RoundStep['move']): RoundStep => ({
  stream: 1,
  trigger: { on: 'time' },
  delayMs,
  role,
  move,
});

/** One follower is removed and the other is cut off, so that no majority is left. */
const round: Round = {
  kind: 'mixed faults',
  stream: 1,
  rate: 20,
  steps: [
    after(300, 'leader', { do: 'change-members' }),
    after(100, 'follower', { do: 'leave', by: 'partition', othersReturn: false }),
    after(4000, 'all', { do: 'return' }),
  ],
  ending: 'read',
};

describe.each([
  ['log', { electionTimeout: '200ms' }],
  ['quorum', { availableWithin: '200ms' }],
] as const)('the hooks `leave` and `join` of `%s`', (name, promises) => {
  const contract = contracts[name]({
    ...promises,
    hooks,
    toleratesDamagedMinority: false,
    toleratesWipedMinority: false,
  });

  async function play(onLeave: string): Promise<readonly string[]> {
    const runs = await runsOf(serviceOf(contract, 'repairs', 3, onLeave), 'generated', 1, {
      rounds: [round],
      isTrial: true,
    });
    const { run } = itemAt(runs, 0);
    expect(run.history?.faults.flatMap(({ options }) => options.action ?? [])).toEqual(['leave', 'join']);
    return problemsOf(run);
  }

  it.each(['refuses', 'exits', 'lost-answer'])('pass a removed node: %s', async (onLeave) => {
    expect(await play(onLeave)).toEqual([]);
  });

  it('fail a node that returns without its data', async () => {
    expect((await play('forgets')).join()).toMatch(/lost-write|stale-read/);
  });

  it('need each other', () => {
    expect(() => serviceOf(contracts[name]({ hooks: { leave: hooks.leave } }))).toThrow('needs the hook `join`');
  });
});
