import { describe, expect, it } from 'vitest';
import { fault, historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import { longestContractText } from '../../harness/core/measure/stub-traffic.ts';
import type { JsonObject, NodeEvent } from '../../harness/core/model/types.ts';
import { batch } from '../../targets/mechanisms/batch/patterns.ts';
import { model } from '../../workloads/contracts/batch/model.ts';
import type { Promises } from '../../workloads/contracts/batch/options.ts';
import { givenOf } from '../../workloads/contracts/parts/guarded/model.fixture.ts';
import { exchange, itFinds, outcomeOf } from './traffic.fixture.ts';

const usual: Promises = { dependency: { target: 'db' }, maxWait: 1e9, acknowledges: 'buffered' };
const sent = (at: number, more: JsonObject = {}) => exchange('ids=key0002%2Ckey0003', at, at + 1, more);

function problems(events: NodeEvent[], promises: Partial<Promises> = {}, options?: JsonObject, endedAt = 60e9) {
  const history = historyOf({
    operations: ['key0001', 'key0002', 'key0003'].map((key, at) =>
      ok('submit', null, ['key0001'], 10 * at, 30, { key }),
    ),
    events: [...exchange('key0001', 1, 2), ...events],
    faults: options === undefined ? [] : [fault('dependency', [], 5, 100, { options })],
  });
  return model(givenOf({ ...usual, ...promises }))
    .map((checker) => outcomeOf(checker.check({ ...history, endedAt })))
    .filter((outcome) => outcome !== 'valid');
}

describe('the contract batch', () => {
  it.each<[string, Partial<Promises>, NodeEvent[], JsonObject?]>([
    ['early-acknowledgement', { acknowledges: 'delivered' }, sent(50)],
    ['oversized-batch', { maxSize: 1 }, sent(50)],
    ['late-flush', { maxWait: 1e8 }, sent(1020)],
    ['wrong-result', { returnsResults: true }, sent(25)],
    ['lost-item', { redeliversWithin: 1e9 }, sent(50, { outcome: 503 }), { failure: 'error' }],
    ['lost-item', { redeliversWithin: 1e9 }, sent(50, { outcome: 'abandoned' }), { failure: 'hang' }],
    [
      'stored-twice',
      { atMostOnce: true },
      [...sent(50, { outcome: 'closed' }), ...sent(60)],
      { failure: 'close-reply' },
    ],
    ['innocent-refused', { isolatesBadItems: true }, sent(50, { outcome: 400 }), { contains: 'key0002' }],
  ])('reports %s only with %j', (anomaly, promise, events, options = undefined) => {
    expect(problems(events, {}, options)).toEqual([]);
    expect(problems(events, promise, options)).toContain(anomaly);
  });

  it('needs no promise for an item that is lost or repeated without a failure', () => {
    expect(problems([])).toEqual(['lost-item']);
    expect(problems([...sent(50), ...sent(60)])).toEqual(['stored-twice']);
  });

  it('counts a repeat with the same idempotency key once', () => {
    expect(problems([...sent(50, { key: 1 }), ...sent(60, { key: 1 })], { atMostOnce: true })).toEqual([]);
  });

  it('is inconclusive if an item may still come, or was cut off', () => {
    expect(problems([], {}, undefined, 1e9)).toEqual(['unknown']);
    expect(problems(exchange('x'.repeat(longestContractText), 50, 51))).toEqual(['unknown']);
  });

  itFinds(batch, 'one-for-all', 'bad-item');
});
