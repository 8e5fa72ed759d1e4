import { describe, expect, it } from 'vitest';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { type Draft, fault, historyOf, info, names, note, ok } from '../../checkers/lib/history.fixture.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { hookOutcomeNote } from '../../harness/core/model/steps.ts';
import type { Fault, Json } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { index } from '../../targets/mechanisms/index/patterns.ts';
import { snapshot } from '../../targets/mechanisms/snapshot/patterns.ts';
import { entries, indexLag } from '../../workloads/contracts/index/model.ts';
import { freshReads } from '../../workloads/contracts/parts/rows/reads.ts';
import { balances, lostTime } from '../../workloads/contracts/snapshot/model.ts';

type Step = (at: number) => Draft | Fault;
type Case = readonly [title: string, checker: Checker, steps: readonly Step[], outcome: string];

const done =
  (action: string, input: Json, output: Json = null, node = 'n1'): Step =>
  (at) =>
    ok(action, input, output, at, at + 1, { key: 'k', node });
const undecided =
  (action: string, input: Json): Step =>
  (at) => ({ ...info(action, input, at, at + 1, { key: 'k' }), completion: { type: 'info', error: 'HTTP 500' } });
const crash =
  (nemesis: string): Step =>
  (at) =>
    fault(nemesis, ['n1'], at, at + 1);
const hook =
  (action: string, node = 'n1', type = 'ok'): Step =>
  (at) =>
    fault('hook', [node], at, at + 1, { options: { action, type } });
const interrupted = (action: string): Step => hook(action, 'n1', 'info');
const [kill, flip] = [crash('kill'), crash('bit-flip')];
const write = (value: number): Step => done('write', value);
const read = (value: Json): Step => done('read', null, value);

/** The steps are a second apart. */
function outcomeOf(checker: Checker, steps: readonly Step[]): string {
  const all = steps.map((step, position) => step(1000 * (position + 1)));
  const faults = all.filter((one) => 'nemesis' in one);
  const events = faults.map(({ nodes: [node = ''], options, from }) =>
    note(node, hookOutcomeNote, options, from / 1e6 + 1),
  );
  const verdict = checker.check(historyOf({ operations: all.filter((one) => 'action' in one), faults, events }));
  return names(verdict)[0] ?? (verdict.abstained ? 'abstained' : verdict.valid);
}

const check = (...cases: readonly Case[]): void =>
  it.each(cases)('%s', (_, checker, steps, outcome) => expect(outcomeOf(checker, steps)).toBe(outcome));

describe('snapshot', () => {
  const transfer = { from: 'a0', to: 'a20', amount: 1 };
  const [pay, save] = [done('transfer', transfer), hook('snapshot')];
  const paid = (amount: number): Step => read({ a0: -amount, a20: amount });
  const [logged, unlogged] = [
    balances({ survives: 'kill', loses: 'nothing' }),
    balances({ survives: 'kill', loses: 'since-snapshot' }),
  ];

  check(
    ['one read proves nothing', logged, [paid(0), pay], 'abstained'],
    ['half a transfer', unlogged, [paid(0), pay, kill, read({ a0: -1 })], 'wrong-total'],
    ['a log that is replayed twice', logged, [paid(0), pay, kill, paid(2)], 'wrong-balance'],
    ['an allowed loss at a crash point', unlogged, [paid(0), pay, crash('crash-point'), paid(0)], 'valid'],
    ['a loss despite a log', logged, [paid(0), pay, kill, paid(0)], 'lost-write'],
    ['a loss from before a snapshot', unlogged, [paid(0), pay, save, pay, kill, paid(0)], 'lost-write'],
    [
      'an interrupted snapshot need not count',
      unlogged,
      [paid(0), pay, interrupted('snapshot'), kill, paid(0)],
      'valid',
    ],
    [
      'a loss at the second crash after a snapshot',
      unlogged,
      [paid(0), pay, save, kill, paid(1), kill, paid(0)],
      'lost-write',
    ],
    ['an earlier snapshot after damage', unlogged, [paid(0), pay, save, pay, save, flip, paid(1)], 'valid'],
    ['an empty start after damage', unlogged, [paid(0), pay, save, flip, paid(0)], 'lost-write'],
    ['a restore that keeps a later transfer', logged, [paid(0), save, pay, hook('restore'), paid(1)], 'wrong-balance'],
    [
      'a snapshot that ends late',
      logged,
      [paid(0), interrupted('snapshot'), save, pay, hook('restore'), paid(1)],
      'valid',
    ],
    ['a restore that ends late', logged, [paid(0), save, pay, interrupted('restore'), paid(1), paid(0)], 'valid'],
    ['a loss within the promised time', lostTime(seconds(1)), [paid(0), pay, pay, kill, paid(1)], 'valid'],
    ['a loss beyond the promised time', lostTime(seconds(1)), [paid(0), pay, pay, kill, paid(0)], 'lost-write'],
  );

  it('passes a store that goes back to its last snapshot, whichever of its reads are left', () => {
    for (let seed = 1; seed <= 100; seed++) {
      const random = createRandom(seed);
      let [state, saved] = [0, 0];
      const steps = Array.from({ length: 30 }, (): Step => {
        const [kind, isKnown] = [random.pick(['pay', 'pay', 'save', 'back', 'read']), random.chance(0.7)];
        const takesEffect = isKnown || random.chance(0.5);
        if (kind === 'pay') {
          state += Number(takesEffect);
          return isKnown ? pay : undecided('transfer', transfer);
        }
        if (kind === 'save') {
          if (takesEffect) saved = state;
          return isKnown ? save : interrupted('snapshot');
        }
        if (kind === 'read') return paid(state);
        state = saved;
        return random.pick([kill, hook('restore')]);
      });
      expect(outcomeOf(unlogged, [paid(0), ...steps, paid(state)]), `seed ${seed}`).toBe('valid');
    }
  });
});

describe('index', () => {
  const exact = entries({ lag: 0, survives: 'kill' });
  const lagging = indexLag({ lag: seconds(1), survives: 'kill' }, seconds(60));
  const [found, missed] = [done('find', 1, ['k']), done('find', 1, [])];
  const online = entries({ lag: 0, survives: 'kill', searchableDuringRebuild: true });

  check(
    ['no search proves nothing', exact, [write(1)], 'abstained'],
    ['a missing row', exact, [write(1), missed], 'missing-entry'],
    ['a deleted row', exact, [write(1), done('delete', null), found], 'stale-entry'],
    ['a row with another number', exact, [write(10), found], 'phantom-entry'],
    ['a row that is found twice', exact, [write(1), done('find', 1, ['k', 'k'])], 'duplicate-entry'],
    [
      'a failed write that reached only the table',
      exact,
      [undecided('write', 1), read(1), missed, read(1)],
      'missing-entry',
    ],
    ['a search after an interrupted rebuild', exact, [write(1), found, interrupted('rebuild'), missed], 'valid'],
    ['the same if it is promised', online, [write(1), interrupted('rebuild'), missed], 'missing-entry'],
    ['a lag within the promise', lagging, [write(1), missed, found], 'valid'],
    ['a lag beyond the promise', lagging, [write(1), missed, missed], 'stale-index'],
    ['catching up after a crash', lagging, [write(1), kill, missed, missed], 'valid'],
  );

  it('passes concurrent operations that each take effect at one moment', () => {
    for (let seed = 1; seed <= 200; seed++) {
      const random = createRandom(seed);
      let value: number | null = null;
      const operations = Array.from({ length: 40 }, (_, position): Draft => {
        const [from, to] = [100 + 10 * position - random.int(1, 25), 100 + 10 * position + random.int(1, 25)];
        const action = random.pick(['write', 'read', 'read', 'find', 'find']);
        if (action === 'read') return ok(action, null, value, from, to, { key: 'k' });
        if (action === 'find') return ok(action, 1, value === 1 ? ['k'] : [], from, to);
        const [input, isKnown] = [random.pick([null, 1, 2]), random.chance(0.8)];
        if (isKnown || random.chance(0.5)) value = input;
        return isKnown
          ? ok(action, input, null, from, to, { key: 'k' })
          : info(action, input, from, from + 1, { key: 'k' });
      });
      for (const checker of [exact, freshReads])
        expect(checker.check(historyOf({ operations })).valid, `seed ${seed}`).toBe('valid');
    }
  });
});

it.each([
  ['forgets-what-is-under-way', 'read-during-transfers', snapshot],
  ['keeps-old-entries', 'rows-change', index],
  ['keeps-old-entries', 'emptied', index],
])('finds %s with %s, and passes its fix', async (name, scenario, reference) => {
  const attempt = { ...flawsOf(reference).find(({ flaw }) => flaw.name === name), scenario, seed: 1 };
  expect(await detect(reference, { ...attempt, isBuggy: true })).toMatchObject([
    { outcome: 'failed', namesPattern: true },
  ]);
  expect(await detect(reference, attempt)).toMatchObject([{ outcome: 'passed' }]);
});
