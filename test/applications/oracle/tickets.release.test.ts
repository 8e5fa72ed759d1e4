import { expect, test } from 'vitest';
import { expectRightFindings } from '../serial/expect-findings.ts';
import { tryPoints } from '../serial/try-points.ts';
import { type TicketDesign, ticketDesignsOf, ticketsOf } from './tickets.ts';

const timeout = 300_000;
const designs = ticketDesignsOf(1);
const buggy = (wanted: TicketDesign['kind']) => designs.find(({ kind }) => kind === wanted) as TicketDesign;

test.each(designs)('$kind fails only if it is buggy: $isBuggy', { timeout }, async (design) => {
  expectRightFindings(design, await tryPoints(ticketsOf(design), 'races', 'sim'));
});

test.each([
  ['late', 'main.act/api/hold/db:INSERT tickets/with/main.close/late'],
  ['reversed-list', 'main.act/api/hold/db:UPDATE events#2/with/main.act/reversed'],
  ['own-cache', 'main.show/api/hold-reply/db:SELECT events/with/main.act/cold'],
  ['first-use', 'main.show/api/hold/db:INSERT passes/with/main.show/first-use'],
  ['seeded-stock', 'main.act/api/hold/db:UPDATE events/with/another-user/at-limit'],
] as const)('%s is replayed by the ID of its point', { timeout }, async (kind, id) => {
  const run = await tryPoints(ticketsOf(buggy(kind)), 'races', 'sim', { named: [id] });
  expectRightFindings(buggy(kind), run);
  expect(run.sweep.points).toMatchObject([{ id, outcome: 'FAIL' }]);
});

test('the result names a limit that was not reached, and a pair that was not raced', { timeout }, async () => {
  const { ids, sweep } = await tryPoints(ticketsOf(buggy('quota'), { limitTries: 3 }), 'races', 'sim');
  expect(ids).toEqual([]);
  expect(sweep.notes).toContainEqual(expect.stringMatching(/^No limit found within 3 tries.*main\.act/));
  expect(sweep.notes).toContainEqual(expect.stringMatching(/^Not raced: `open` with `act`, because/));
});

test('one schedule of a step is selected by its name', { timeout }, async () => {
  const run = await tryPoints(ticketsOf(buggy('stock')), 'races', 'sim', { named: ['main.act/at-limit'] });
  expectRightFindings(buggy('stock'), run);
  expect(run.sweep.points.filter(({ id }) => !id.endsWith('/at-limit'))).toEqual([]);
});

test('a cache may be stale for as long as the flow allows', { timeout }, async () => {
  const { ids, sweep } = await tryPoints(ticketsOf(buggy('own-cache'), { staleFor: '61m' }), 'races', 'sim');
  expect(ids).toEqual([]);
  expect(sweep.notes).toContainEqual(expect.stringMatching(/^A read showed an old value, and then repaired itself/));
});
