import { describe, expect, it } from 'vitest';
import { type Draft, event, fault, historyOf, info, note, ok } from '../../checkers/lib/history.fixture.ts';
import { hookOutcomeNote } from '../../harness/core/model/steps.ts';
import type { History, JsonObject } from '../../harness/core/model/types.ts';
import { events } from '../../targets/mechanisms/events/patterns.ts';
import { deliversInTime, keepsDelivery } from '../../workloads/contracts/events/model.ts';
import type { Promises } from '../../workloads/contracts/events/options.ts';
import { exchange, itFinds, outcomeOf } from './traffic.fixture.ts';

const [first, second, third] = ['event0001', 'event0002', 'event0003'] as const;
const usual: Promises = {
  consumers: ['n1'],
  dependency: { target: 'db' },
  delivery: 'exactly-once',
  deliversWithin: 1e9,
  survives: 'kill',
  ordered: true,
};
const published = [ok('publish', first, null, 0, 1), ok('publish', second, null, 2, 3), info('publish', third, 4, 5)];
const sent = (id: string, at: number, more: JsonObject = {}) => exchange(id, at, at + 1, more);
const read = (action: string, ...ids: string[]) => [50, 500, 59_000].map((at) => ok(action, null, ids, at, at + 1));

function problems(reads: Draft[], promises: Partial<Promises> = {}, rest: Partial<History> = {}): string {
  const setup = {
    promises: { ...usual, ...promises },
    recovery: 30e9,
    has: (name: string) => reads.some(({ action }) => action === name),
  };
  const history = { ...historyOf({ operations: [...published, ...reads] }), endedAt: 60e9, ...rest };
  return [keepsDelivery, deliversInTime]
    .map((checker) => outcomeOf(checker(setup).check(history)))
    .filter((outcome) => outcome !== 'valid')
    .join();
}

describe('the contract events', () => {
  it.each<[string, Partial<Promises>, string[]]>([
    ['lost-event', { delivery: 'at-most-once' }, [first]],
    ['duplicate-effect', { delivery: 'at-least-once' }, [first, second, first]],
    ['reordered-events', { ordered: false }, [second, first]],
  ])('reports %s, except with %j', (anomaly, weaker, ids) => {
    const atStub = { events: ids.flatMap((id, position) => sent(id, 10 + position)) };
    expect([problems(read('effects', ...ids)), problems([], {}, atStub)]).toEqual([anomaly, anomaly]);
    expect([problems(read('effects', ...ids), weaker), problems([], weaker, atStub)]).toEqual(['', '']);
  });

  it('does not call a dead letter lost', () => {
    expect(problems([...read('effects', first), ...read('deadLetters', second)])).toBe('');
  });

  it('holds an unacknowledged event against the committed changes', () => {
    expect(problems([...read('effects', first, second), ...read('committed', first, second, third)])).toBe(
      'lost-event',
    );
    expect(problems([...read('effects', first, second, third), ...read('committed', first, second)])).toBe(
      'phantom-event',
    );
  });

  it('expects the effects again after a wipe, except those of dead letters', () => {
    const wiped = { faults: [fault('wipe', ['n1'], 100, 200)] };
    expect(problems([...read('effects', first), ...read('deadLetters', second)], {}, wiped)).toBe('');
    expect(problems([ok('effects', null, [first, second], 40, 41), ...read('effects', first)], {}, wiped)).toBe(
      'lost-event',
    );
  });

  it.each([
    ['ok', 'lost-event'],
    ['info', 'unknown'],
  ])('without new effects after a replay that ends as %s, the result is %s', (type, result) => {
    const faults = [fault('hook', ['n1'], 100, 200, { options: { action: 'replay' } })];
    const end = note('n1', hookOutcomeNote, { action: 'replay', type }, 200);
    expect(problems([], {}, { events: [...sent(first, 10), ...sent(second, 20), end], faults })).toBe(result);
  });

  it('counts one effect for each idempotency key', () => {
    const twice = [...sent(first, 10, { key: 1 }), ...sent(first, 20, { key: 1 })];
    expect(problems([], {}, { events: [...twice, ...sent(second, 30, { key: 2 })] })).toBe('');
    expect(problems([], {}, { events: [...twice, ...sent(second, 30, { key: 1 })] })).toBe('lost-event');
  });

  it('is inconclusive if an event may still come, or its consumer has exited', () => {
    expect(problems([], {}, { events: sent(first, 10), endedAt: 2e9 })).toBe('unknown');
    expect(problems([], {}, { events: [...sent(first, 10), event('n1', 'crashed', 20)] })).toBe('unknown');
  });

  it('fails a late event, unless a consumer may have been starting', () => {
    const late = { events: [...sent(first, 10), ...sent(second, 5000)] };
    expect(problems([], {}, late)).toBe('late-delivery');
    expect(problems([], {}, { ...late, faults: [fault('kill', ['n1'], 20, 30)] })).toBe('');
    expect(problems([], {}, { events: sent(first, 10), faults: [fault('kill', ['n1'], 20, 30)], endedAt: 30e9 })).toBe(
      'unknown',
    );
  });

  itFinds(events, 'forgets-what-it-did', 'acknowledgement-lost');
});
