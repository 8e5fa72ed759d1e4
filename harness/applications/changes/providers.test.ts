import { expect, test } from 'vitest';
import type { AnsweredRequest, StubEffect, StubLog } from '../../core/model/stack/stub.ts';
import { resolveStubs } from '../../service/stubs/stubs.ts';
import { observeProvider } from './providers.ts';

const declared: Record<string, StubEffect> = {
  'POST /quote': 'none',
  'PUT /log': 'lasting',
  'POST /cancel': { undoes: 'POST /rooms' },
};

/** Each line has a method, a path, and perhaps the `room` of the body. The nth answer has the ID `rn`. */
function after(lines: readonly string[], answerOf = (index: number): object => ({ id: `r${index}` })) {
  const requests = lines.map((line, index): Partial<AnsweredRequest> => {
    const [method = '', path = '', room = ''] = line.split(' ');
    return {
      id: `req_${index}`,
      route: `${method} ${path}`,
      method,
      path,
      params: {},
      query: {},
      body: { room, currency: 'eur' },
      answer: JSON.stringify(answerOf(index)),
    };
  });
  const log = { effects: (wanted?: string) => requests.filter(({ route }) => (wanted ?? route) === route) } as StubLog;
  return observeProvider({ hosts: [], logOf: () => log, effectOf: (_, route) => declared[route] }, 'p');
}

test.each([
  [['POST /rooms', 'POST /rooms', 'GET /rooms', 'POST /quote'], 2],
  [['PUT /a', 'PUT /a', 'PUT /b'], 2],
  [['PUT /log', 'PUT /log'], 2],
  [['PUT /files/a', 'DELETE /files/a'], 0],
  [['POST /rooms', 'POST /rooms', 'DELETE /rooms/r0', 'DELETE /rooms/r0', 'DELETE /rooms/unknown'], 1],
  [['DELETE /seeded/1', 'DELETE /seeded/1'], 1],
  [['POST /rooms', 'POST /rooms', 'POST /cancel r1', 'POST /cancel r1', 'POST /cancel unknown'], 1],
])('%j leaves %i things', (lines, count) => {
  expect(
    after(lines)
      .drain()
      .reduce((sum, { isNew }) => sum + (isNew ? 1 : -1), 0),
  ).toBe(count);
});

test('only an answer with data of its own looks like a lookup', () => {
  const answers = [{ cents: 450 }, { id: 7 }, { ok: true }];
  expect(answers.map((answer) => after(['POST /x', 'POST /x'], () => answer).mayOnlyRead('p: POST /x'))).toEqual([
    true,
    false,
    false,
  ]);
});

test('`effects` may name only routes of the stub', () => {
  expect(() => resolveStubs({ p: { 'POST /a': () => ({}), effects: { 'POST /a': { undoes: 'POST /b' } } } })).toThrow(
    '`effects`',
  );
});
