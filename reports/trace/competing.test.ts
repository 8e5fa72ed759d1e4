import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Call } from '../../harness/core/model/types.ts';
import type { TracedRequest } from '../../harness/core/trace/trace.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { fixtureSuite } from '../fixtures.ts';
import { renderFinding } from '../html/render.ts';
import type { RunPage } from '../run-page.ts';
import { lostJob, lostJobFinding } from './fixtures.ts';
import { tracedPage } from './page-trace.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-competing-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

type Sent = Partial<TracedRequest> | Pick<Call, 'protocol' | 'label' | 'request'>;

/** The lost `order-3` is accepted as operation 6. Operation 5 is moved to `start` ms after it, and both send a write. */
function findingWith(writes: readonly Sent[], start = 1) {
  const { history, trace } = lostJob();
  const at = (index: number): number => (index === 6 ? 221 : 221 + start) * 1e6;
  const operations = history.operations.map((operation) =>
    operation.index === 5 ? { ...operation, calledAt: at(5) - 1, returnedAt: at(5) + 1e6 } : operation,
  );
  const [calls, requests] = [[...(history.calls ?? [])], [...trace.requests]];
  for (const [position, write] of writes.entries()) {
    const operation = 6 - position;
    const times = { sentAt: at(operation), answeredAt: at(operation) };
    if ('label' in write) calls.push({ ...(calls[0] as Call), ...times, ...write });
    else
      requests.push({
        operation,
        to: 'api-2',
        at: at(operation),
        method: 'PUT',
        path: '/list',
        headers: [],
        status: 200,
        ...write,
      });
  }
  return lostJobFinding(folder, { history: { ...history, operations, calls }, trace: { ...trace, requests } });
}

function runOf(finding: Finding): RunPage | undefined {
  return tracedPage(finding, fixtureSuite([finding]), folder).flaws[0]?.fixed;
}

const competitorOf = (writes: readonly Sent[], start?: number) =>
  runOf(findingWith(writes, start))?.trace?.race?.competing;

const update = (values: string, where = 'id = $2'): Sent => ({
  protocol: 'postgres',
  label: 'UPDATE lists',
  request: `UPDATE lists SET items = $1 WHERE ${where} -- ${values}`,
});
const set = (words: string): Sent => ({ protocol: 'redis', label: 'SET', request: `SET ${words}` });

it.each([
  ['PUT /list', [{}, {}]],
  ['UPDATE lists WHERE id = $2 -- 7', [update('["a", "order-3"], 7'), update('["a", "order-5"], 7')]],
  ['SET list', [set('list order-3'), set('list order-5')]],
])('finds the overlapping write of %s', (target, writes) => {
  expect(competitorOf(writes)).toMatchObject({ operation: 5, target });
});

it.each([
  ['only inserts', []],
  ['another path', [{}, { path: '/other' }]],
  ['another row', [update('["order-3"], 7'), update('["order-5"], 8')]],
  ['a refused write', [{}, { status: 412 }]],
  ['a write that kept the value', [set('list order-3'), set('list order-3,order-5')]],
])('does not blame %s', (_, writes) => {
  expect(competitorOf(writes)).toBeUndefined();
});

it('does not blame a later request', () => {
  expect(competitorOf([{}, {}], 10)).toBeUndefined();
});

it('the page shows the competing write in its headline and its excerpt', () => {
  const write: Sent = { headers: [['If-Match', '41']] };
  const finding = findingWith([write, write]);
  expect(runOf(finding)?.summary?.operations).toContain(5);
  expect(renderFinding(finding, fixtureSuite([finding]), false, folder)).toMatch(
    /order-5 overlapped order-3, and both wrote.*PUT \/list.*If-Match: 41/s,
  );
});
