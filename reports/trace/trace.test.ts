import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Call, History, Operation } from '../../harness/core/model/types.ts';
import { fixtureFinding, fixtureSuite } from '../fixtures.ts';
import { renderFinding } from '../html/render.ts';
import type { PageTrace, RunPage } from '../run-page.ts';
import { createAttribution, groupTransactions } from './attribution.ts';
import { lostJob, lostJobFinding } from './fixtures.ts';
import { tracedPage } from './page-trace.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-trace-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const { history, trace } = lostJob();

function attributed(index: number, run: History = history) {
  const attribute = createAttribution(run, { ...trace, calls: groupTransactions(run.calls ?? []) });
  const { attempts, links } = attribute(run.operations[index] as Operation);
  const lines = [...links].map(
    ([record, { by, isCertain }]) => `${'label' in record ? record.label : record.text}: ${by}${isCertain ? '' : '?'}`,
  );
  return { attempts: attempts.map((attempt) => attempt.index), lines: lines.sort() };
}

describe('attribution', () => {
  it('joins the attempts of a key, and ignores its ID in times, counts, polls and other transactions', () => {
    expect(attributed(6)).toEqual({
      attempts: [3, 6],
      lines: [
        '05:11:22 order placed key=order-3 order=11: key',
        '05:11:22 order repeated key=order-3 order=11: key',
        'BEGIN: transaction',
        'COMMIT: transaction',
        'INSERT orders: key',
        'SELECT: key',
        'UPDATE: transaction',
        'job lookup failed for order 11: id?',
      ],
    });
  });

  it('follows a short ID into later background work, as a possibility', () => {
    expect(attributed(1).lines.filter((line) => line.includes(': id'))).toEqual([
      '05:11:25 order shipped order=9: id?',
      'INSERT shipments: id?',
      'LPUSH: id?',
    ]);
  });

  it('keeps to the interval if unrelated operations share the key, and is unsure if they overlap', () => {
    const operations = history.operations.map((operation) =>
      operation.index === 4 ? { ...operation, key: 'order-3', input: 'another' } : operation,
    );
    const { attempts, lines } = attributed(3, { ...history, operations });
    expect(attempts).toEqual([3]);
    expect(lines).toContain('INSERT orders: key?');
    expect(lines.join()).not.toContain('repeated');
  });

  it('attributes nothing to a read without a key', () => {
    expect(attributed(7).lines).toEqual([]);
  });

  it.each([
    [
      'postgres',
      ['SELECT', 'BEGIN', 'ROLLBACK TO a', 'INSERT', 'COMMIT', 'SELECT'],
      [undefined, 1, 1, 1, 1, undefined],
    ],
    ['redis', ['MULTI', 'LREM', 'EXEC', 'GET'], [0, 0, 0, undefined]],
    ['mysql', ['INSERT', 'UPDATE', 'COMMIT', 'SELECT'], [0, 0, 0, undefined]],
  ] as const)('groups the transactions of %s', (protocol, requests, expected) => {
    const calls = requests.map(
      (request, id) => ({ id, connection: 1, protocol, request, label: request.split(' ')[0], sentAt: id }) as Call,
    );
    expect(groupTransactions(calls.toReversed()).map(({ transaction }) => transaction)).toEqual(expected);
  });
});

describe('the trace of a page', () => {
  function build(run = lostJob(), limits?: Parameters<typeof tracedPage>[3], damage = () => {}): PageTrace {
    const finding = lostJobFinding(folder, run);
    damage();
    const page = tracedPage(finding, fixtureSuite([finding]), folder, limits).flaws[0]?.fixed as RunPage;
    expect(page.history?.calls).toBeUndefined();
    return page.trace as PageTrace;
  }

  it('starts at the attempt that was cut off, and names the calls that other requests made', () => {
    expect(build()).toMatchObject({ start: 3, omissions: [], problems: [] });
    expect(build().missing[0]).toEqual({
      operations: [3, 6],
      calls: ['api → redis: LPUSH', 'worker → db: INSERT shipments'],
    });
  });

  it('claims no missing call if some were not recorded', () => {
    const events = [{ at: 0, node: 'db', kind: 'note', name: 'calls-missing', data: 'too many' } as const];
    expect(build({ trace, history: { ...history, events } })).toMatchObject({ missing: [], problems: ['too many'] });
  });

  it("keeps the anomaly's records within its limits, spares quiet services, and counts the rest", () => {
    const noise = Array.from({ length: 500 }, (_, line) => ({ at: 116e6 + line, node: 'api-1', text: 'noise' }));
    const run = { history, trace: { ...trace, logs: [...noise, ...trace.logs] } };
    const { requests, calls, logs, omissions } = build(run, { requests: 450, calls: 1100, logs: 3000 });
    expect(requests.map(({ operation }) => operation)).toEqual([3, 6]);
    expect(calls.filter(({ connection }) => connection === 3)).toHaveLength(4);
    expect(logs.filter(({ text }) => text !== 'noise')).toEqual(trace.logs);
    const omitted = (kind: string): number =>
      omissions.reduce((sum, omission) => sum + (omission.kind === kind ? omission.count : 0), 0);
    expect(logs.length).toBeLessThan(70);
    expect(logs.length + omitted('log line')).toBe(run.trace.logs.length);
    expect(calls.length + omitted('call')).toBe(history.calls?.length);
  });

  it('still shows the calls if the file is damaged', () => {
    const built = build(undefined, undefined, () => writeFileSync(join(folder, 'shop.trace.json.gz'), 'x'));
    expect(built.problems).toEqual([expect.stringContaining('shop.trace.json.gz cannot be read')]);
    expect(built.calls.length).toBe(history.calls?.length);
  });

  it('shows the masked form of a result that holds a secret', () => {
    const masked = [{ index: 3, input: null, completion: { type: 'info', error: 'rejected ***' } } as const];
    const finding = lostJobFinding(folder, { history, trace: { ...trace, masked } });
    const text = renderFinding(finding, fixtureSuite([finding]), false, folder);
    expect(text).toContain('rejected ***');
    expect(text).not.toContain('other side closed');
  });

  it('adds its script and style only to pages that have a trace', () => {
    const [plain, traced] = [fixtureFinding(), lostJobFinding(folder)].map((finding) =>
      renderFinding(finding, fixtureSuite([finding]), false, folder),
    );
    expect(traced).toContain('trace-rows');
    expect(plain).not.toContain('trace-rows');
  });
});
