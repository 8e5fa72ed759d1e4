import { describe, expect, it } from 'vitest';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { type Draft, fail, fault, historyOf, info, names, ok } from '../../checkers/lib/history.fixture.ts';
import { log } from '../../targets/mechanisms/log/patterns.ts';
import type { Promises } from '../../workloads/contracts/log/options.ts';
import { lossPerBitFlip } from '../../workloads/contracts/log/rules/losses.ts';
import { oneSequence } from '../../workloads/contracts/log/rules/sequence.ts';

type Step = string | ((at: number) => Draft);

const append =
  (value: string, offset: number): Step =>
  (at) =>
    ok('append', value, offset, at, at + 1);
const unanswered =
  (value: string): Step =>
  (at) =>
    info('append', value, at, at + 1);
const page =
  (from: number, records: Record<number, string>): Step =>
  (at) =>
    ok(
      'poll',
      from,
      Object.entries(records).map(([offset, value]) => ({ offset: Number(offset), value })),
      at,
      at + 1,
    );
const expired =
  (from: number): Step =>
  (at) =>
    ok('poll', from, 'expired', at, at + 1);

/** A text is a fault. A hook trims before offset 2. */
const check = (steps: readonly Step[], promises: Partial<Promises> = {}, checker = oneSequence) =>
  checker({ survives: 'kill', ...promises }).check(
    historyOf({
      operations: steps.flatMap((step, at) => (typeof step === 'string' ? [] : step(10 * at))),
      faults: steps.flatMap((step, at) =>
        typeof step === 'string'
          ? fault(step, ['n1'], 10 * at, 10 * at + 1, { options: { action: 'trim', input: 2 } })
          : [],
      ),
    }),
  );

const [a, b] = [append('a', 1), append('b', 2)];

describe('the contract log', () => {
  it.each<[string, Step[]]>([
    ['lost-write', [a, 'kill', b, page(1, { 2: 'b' })]],
    ['lost-write', [a, b, 'hook', expired(2)]],
    ['poll-skip', [unanswered('a'), b, page(1, { 2: 'b' }), page(1, { 1: 'a' })]],
    ['phantom-read', [a, 'bit-flip', page(1, { 1: 'c' })]],
    ['aborted-read', [(at) => fail('append', 'a', at, at + 1), page(1, { 1: 'a' })]],
    ['inconsistent-offsets', [a, 'power', append('b', 1)]],
    ['duplicate-write', [a, 'kill', page(1, { 1: 'a', 2: 'a' })]],
    ['nonmonotonic-send', [b, a]],
    ['nonmonotonic-poll', [a, (at) => ok('poll', 1, Array(2).fill({ offset: 1, value: 'a' }), at, at + 1)]],
  ])('always reports %s', (anomaly, steps) => expect(names(check(steps))).toEqual([anomaly]));

  it.each<[string, Partial<Promises>, Step[]]>([
    ['inconsistent-offsets', { keepsOffsets: true }, [a, 'cut-short', append('b', 1), page(1, { 1: 'b' })]],
    ['duplicate-write', { deduplicates: 'until-restart' }, [a, append('a', 2), page(1, { 1: 'a' })]],
    ['duplicate-write', { deduplicates: 'across-restarts' }, [a, 'kill', append('a', 2), page(1, { 1: 'a' })]],
    ['poll-skip', { reportsExpiry: true }, [a, b, 'hook', page(1, { 2: 'b' })]],
  ])('reports %s only with %j', (anomaly, promise, steps) => {
    expect(check(steps).valid).toBe('valid');
    expect(names(check(steps, promise))).toEqual([anomaly]);
  });

  it('holds the loss from a flipped bit against its promise', () => {
    const steps = [a, b, 'bit-flip', append('c', 3), page(1, { 3: 'c' })];
    const verdicts = [undefined, 2, 1].map((most) => check(steps, { lossPerBitFlip: most }, lossPerBitFlip).valid);
    expect(verdicts).toEqual(['valid', 'valid', 'invalid']);
  });

  it('abstains if nothing was read', () => expect(check([a, page(1, {})]).abstained).toBe(true));

  it.each(flawsOf(log).filter(({ flaw }) => flaw.name === 'ack-before-sync'))(
    'finds $flaw.name, and passes its fix',
    async ({ flaw }) => {
      const attempt = { seed: 1, flaw, scenario: 'power-loss' };
      expect(await detect(log, { ...attempt, isBuggy: true })).toMatchObject([{ namesPattern: true }]);
      expect(await detect(log, attempt)).toMatchObject([{ outcome: 'passed' }]);
    },
  );
});
