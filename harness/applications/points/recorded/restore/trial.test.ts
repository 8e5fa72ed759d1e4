import { expect, test } from 'vitest';
import type { Recorded } from '../model.ts';
import { captured, recording } from '../recording.fixture.ts';
import { withOwnWrites } from './trial.ts';

function request(...labels: string[]) {
  const one = captured('PATCH /flags/1', { calls: labels });
  return recording([{ ...one, calls: one.calls.map((call, id) => ({ ...call, id, connection: 1 })) }])[0] as Recorded;
}
const expectedOf = (recorded: Recorded, replayed: Recorded) =>
  withOwnWrites(recorded, replayed.calls).writes.map((write) => JSON.parse(write).at(-1));
const both = ['UPDATE flags', 'INSERT stats'];

test('a write to a table that the replay never touches is taken for that of a job', () => {
  expect(expectedOf(request(...both), request('UPDATE flags'))).toEqual(['UPDATE flags']);
  expect(expectedOf(request('INSERT jobs', 'DELETE jobs'), request('INSERT jobs'))).toEqual(['INSERT jobs']);
});

test('a write that the application has skipped itself is still expected', () => {
  expect(expectedOf(request(...both), request('UPDATE flags', 'SELECT stats'))).toEqual(both);
  expect(expectedOf(request('BEGIN', ...both, 'COMMIT'), request('UPDATE flags'))).toEqual(both);
  expect(expectedOf(request(...both), request('SELECT users'))).toEqual(both);
});

test('the job that one request has started is not expected of the next', () => {
  const starter = { ...captured('POST /products', { calls: ['INSERT products', 'UPDATE events'] }), answeredAt: 0 };
  const next = captured('POST /carts', { calls: ['UPDATE events', 'INSERT carts'] });
  expect(recording([starter, next])[1]).toMatchObject({
    writes: [expect.stringContaining('carts')],
    mayHaveJobs: true,
  });
});
