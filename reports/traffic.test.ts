import { expect, it } from 'vitest';
import type { History } from '../harness/core/model/types.ts';
import { trafficOf } from './traffic.ts';

const operations = [{ calledAt: 0, completion: { type: 'ok' } }];
const historyWith = (events: readonly object[]) => ({ operations, faults: [], events }) as unknown as History;

it("counts a client's request and its attempts at the stub", () => {
  const events = [503, 'abandoned', 200].flatMap((outcome, id) => [
    { at: id * 0.6e6, name: 'stub-request', data: { id, host: 'pay' } },
    { at: 5e6, name: 'stub-reply', data: { id, outcome } },
  ]);
  const rows = trafficOf(historyWith(events))?.rows.map(({ name, bins }) => [
    name,
    ...bins.map((bin) => `${bin.succeeded}/${bin.sent}`),
  ]);
  expect(rows).toEqual([
    ['from clients', '1/1', '0/0'],
    ['to pay', '0/2', '1/1'],
  ]);
});

it('has nothing to plot without stubs', () => {
  expect(trafficOf(historyWith([]))).toBeUndefined();
});
