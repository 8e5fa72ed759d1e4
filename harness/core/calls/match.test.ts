import { expect, test } from 'vitest';
import { createCallCounter } from './match.ts';

const connection = {};
const poll = (reply: string) => ({
  label: 'RPOP',
  request: 'RPOP jobs',
  reply,
  ...(reply === 'nil' && { isEmpty: true as const }),
});

test('a trap on replies skips empty ones, finds text in them, and counts each call once', () => {
  const counter = createCallCounter({
    label: 'RPOP',
    occurrence: 2,
    contains: 'o',
    skipEmpty: true,
    fault: 'lose-reply',
  });
  const first = poll('o1');
  const hits = [poll('nil'), first, first, poll('o2'), poll('o3')].map((call) =>
    counter.see('reply', call, connection),
  );
  expect(hits).toEqual([false, false, false, true, false]);
});

test('with `after`, only later calls on the same connection count', () => {
  const after = { label: 'RPOP', skipEmpty: true };
  const counter = createCallCounter({ label: 'EXEC', occurrence: 1, after, fault: 'kill-before' });
  const commit = (on: object) => counter.see('request', { label: 'EXEC', request: 'EXEC' }, on);
  counter.see('reply', poll('nil'), connection);
  expect(commit(connection)).toBe(false);
  counter.see('reply', poll('o1'), connection);
  expect([commit({}), commit(connection)]).toEqual([false, true]);
});

test('with `after`, the commit of a later transaction does not count', () => {
  const counter = createCallCounter({
    label: 'COMMIT',
    occurrence: 1,
    after: { label: 'INSERT a' },
    fault: 'lose-reply',
  });
  const see = (request: string) => counter.see('reply', { label: request.replace(/ TO.*/, ''), request }, connection);
  const statements = ['INSERT a', 'ROLLBACK', 'INSERT b', 'COMMIT', 'INSERT a', 'ROLLBACK TO s', 'COMMIT'];
  expect(statements.map(see).indexOf(true)).toBe(6);
});

test('with `except`, a call is skipped if it differs only in its numbers', () => {
  const counter = createCallCounter({ label: 'INCRBY', occurrence: 1, except: ['INCRBY uptime'], fault: 'hold' });
  const see = (request: string) => counter.see('request', { label: 'INCRBY', request }, connection);
  expect([see('INCRBY uptime 7'), see('INCRBY stock -1')]).toEqual([false, true]);
});

test.each([
  ['kill-before', 'request', undefined],
  ['hold', 'request', undefined],
  ['kill-after', 'request', 'reply'],
  ['lose-reply', undefined, 'reply'],
] as const)('%s hits the %s of a one-way call, and the %s of a push', (fault, ofOneWay, ofPush) => {
  const hitOf = (kind: { isOneWay: true } | { isPush: true }) => {
    const counter = createCallCounter({ label: 'RPOP', occurrence: 1, fault });
    const call = { ...poll('o1'), ...kind };
    return (['request', 'reply'] as const).find((side) => counter.see(side, call, connection));
  };
  expect([hitOf({ isOneWay: true }), hitOf({ isPush: true })]).toEqual([ofOneWay, ofPush]);
});
