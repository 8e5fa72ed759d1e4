import { expect, test } from 'vitest';
import type { Operation } from '#harness/core/model/types';
import type { NumberedCall } from '../calls/traffic.ts';
import type { Execution } from '../model.ts';
import { errorOf, serverError } from './answers.ts';
import { changing } from './execution.fixture.ts';

const quoted = "Duplicate entry 'secret words' for key 'token'";
const failed = { protocol: 'mysql', isError: true, reply: `ERROR 1062: ${quoted}` } as NumberedCall;

function answering(status: number, body = ''): Execution {
  const completion = { type: 'fail', error: `HTTP ${status} ${body}`, kind: 'bad-request' } as const;
  return { ...changing({}), calls: [failed], operations: [{ action: 'buy.add', completion } as Operation] };
}

test.each([
  [500, '', 409, true],
  [500, '', 500, false],
  [503, quoted, 409, false],
  [400, quoted, 409, true],
  [400, quoted, 400, false],
  [400, 'the name is taken', 409, false],
  [409, quoted, 422, false],
])('HTTP %i "%s" in place of %i is a server error: %s', (status, body, serial, isError) => {
  expect(serverError(answering(status, body), [answering(serial)]) !== undefined).toBe(isError);
});

test("a store's error is shown without its values", () => {
  expect(errorOf(failed)).toBe('Duplicate entry');
});
