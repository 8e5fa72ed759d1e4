import { describe, expect, it } from 'vitest';
import { type Draft, fault, historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import { stream } from '../../targets/mechanisms/stream/patterns.ts';
import { countsEvents, emitsInTime } from '../../workloads/contracts/stream/model.ts';
import type { Promises } from '../../workloads/contracts/stream/options.ts';
import { itFinds, outcomeOf } from './traffic.fixture.ts';

const usual: Promises = {
  processors: ['n1'],
  window: 100e6,
  lateness: 50e6,
  delivery: 'exactly-once',
  emitsWithin: 1e9,
  survives: 'kill',
};
const emit = (time: number, amount: number, at: number) => ok('emit', { time, amount }, null, at, at + 1);
const read = (sums: Record<number, number>, at = 60_000) =>
  ok(
    'results',
    null,
    Object.entries(sums).map(([start, sum]) => ({ start: Number(start), sum })),
    at,
    at + 1,
  );

function problems(operations: Draft[], promises: Partial<Promises> = {}): string {
  const history = historyOf({
    operations: [emit(0, 1, 0), read({ 0: 1 }, 2), ...operations],
    faults: promises.delivery === 'at-most-once' ? [fault('kill', ['n1'], 4, 5)] : [],
  });
  return [countsEvents, emitsInTime]
    .map((checker) => outcomeOf(checker({ ...usual, ...promises }, 30e9).check(history)))
    .filter((outcome) => outcome !== 'valid')
    .join();
}

describe('the contract stream', () => {
  const open = [emit(1000, 3, 10), emit(1099, 4, 20)];
  const closed = [...open, emit(1250, 0, 30)];

  it.each<[string, Partial<Promises>, Draft[]]>([
    ['lost-events', { delivery: 'at-most-once' }, [read({ 1000: 3 })]],
    ['counted-twice', { delivery: 'at-least-once' }, [read({ 1000: 10 }, 50), read({ 1000: 7 })]],
    ['late-result', { emitsWithin: 30e9 }, [read({}, 20_000), read({ 1000: 7 })]],
    ['lost-events', { correctsResults: false }, [emit(1000, 1, 40), read({ 1000: 7 })]],
  ])('reports %s, except with %j', (anomaly, weaker, more) => {
    expect(problems([...closed, ...more], { correctsResults: true })).toBe(anomaly);
    expect(problems([...closed, ...more], weaker)).toBe('');
  });

  it('needs no promise for a result that a late event overwrites, or a window without events', () => {
    expect(problems([...closed, emit(1000, 1, 40), read({ 1000: 1 })])).toBe('lost-events');
    expect(problems([...closed, read({ 900: 3, 1000: 7 })], { delivery: 'at-least-once' })).toBe('wrong-window');
  });

  it('is inconclusive while a window may be open', () => {
    expect(problems([...open, read({})])).toBe('unknown');
    expect(problems([...closed, read({}, 500)])).toBe('unknown');
  });

  itFinds(stream, 'drops-late-events', 'out-of-order');
});
