import { describe, expect, test } from 'vitest';
import { event, fail, fault, historyOf, names, note, ok } from '../lib/history.fixture.ts';
import { type Need, needs } from './needs.ts';
import { selfReports } from './self-reports.ts';

type Parts = Parameters<typeof historyOf>[0];

const degraded = (options: Readonly<Record<string, number>>, from = 100, until = 900) =>
  fault('dependency', ['n2'], from, until, { options });
const failing = degraded({ failureRate: 1 });
const partition = (sides?: string[][]) => fault('partition', ['n1', 'n2', 'n3'], 100, 900, sides && { sides });
const slowDisk = fault('disk-slow', ['n2'], 100, 900, { options: { byMs: 50 } });
const down = (node: string) => [event(node, 'killed', 100), event(node, 'started', 900)];

describe('needs', () => {
  const check = (parts: Parts, need: Partial<Need> = {}) =>
    needs({ of: () => ({ nodes: ['n2'], ...need }) }).check(
      historyOf({ operations: [ok('write', 1, null, 400, 420)], ...parts }),
    );

  test.each<[string, Parts, Partial<Need>?]>([
    ['n2 was down', { events: down('n2') }],
    ['n2 was paused', { events: [event('n2', 'paused', 100), event('n2', 'resumed', 900)] }],
    ['n2 was cut off', { faults: [partition([['n1', 'n3'], ['n2']])] }],
    ['n2 was failing every request', { faults: [failing] }],
    ['n2 was delaying every answer by 50 ms', { faults: [degraded({ latencyMs: 50 })] }],
    ['n2 was delaying every sync by 50 ms', { faults: [slowDisk] }, { synced: true }],
    ['n3 was down', { events: [...down('n2'), ...down('n3')] }, { nodes: ['n1', 'n2', 'n3'], atLeast: 2 }],
  ])('fails a success while %s', (reason, parts, need) => {
    const verdict = check(parts, need);
    expect(names(verdict)).toEqual(['impossible-success']);
    expect(verdict.anomalies[0]?.because).toContain(reason);
  });

  test.each<[string, Parts, Partial<Need>?]>([
    ['the operation failed', { events: down('n2'), operations: [fail('write', 1, 400, 420)] }],
    ['it began before the outage', { events: down('n2'), operations: [ok('write', 1, null, 90, 420)] }],
    ['it ended after the outage', { events: down('n2'), operations: [ok('write', 1, null, 400, 910)] }],
    ['it may reuse an earlier answer', { events: down('n2') }, { reusesMs: 350 }],
    ['enough other nodes were up', { events: down('n2') }, { nodes: ['n1', 'n2', 'n3'], atLeast: 2 }],
    ['both nodes were on the same side', { faults: [partition([['n1', 'n2'], ['n3']])] }],
    ['the partition had a bridge', { faults: [partition()] }],
    ['only some requests failed', { faults: [degraded({ failureRate: 0.9 })] }],
    ['it took as long as the delay', { faults: [degraded({ latencyMs: 20 })] }],
    ['it needs no sync', { faults: [slowDisk] }],
    ['a restart ended the degradation', { faults: [failing], events: [event('n2', 'started', 300)] }],
    ['another fault undid the degradation', { faults: [failing, degraded({}, 50, 300)] }],
    ['the fault did not take effect', { faults: [{ ...failing, struck: [{ took: false, how: 'n2 is down' }] }] }],
    ['the times of the faults are not exact', { faults: [failing], header: { world: 'docker' } }],
  ])('finds nothing if %s', (_, parts, need) => {
    expect(check(parts, need).valid).toBe('valid');
  });
});

describe('self-reports', () => {
  const check = (atMs: number, events: Parts['events'] = []) =>
    selfReports({
      reports: () => [{ node: 'n1', at: atMs * 1e6, what: 'n2 is healthy', peers: ['n2'], withinMs: 200 }],
    }).check(historyOf({ faults: [failing], events }));

  test('fails a report that no recent answer supports', () => {
    expect(check(400).anomalies[0]?.because).toBe(
      'False report: n1 reported that n2 is healthy, but n2 was failing every request from 100 ms.',
    );
  });

  test('accepts a report that rests on an answer from before the outage', () => {
    expect(check(250).valid).toBe('valid');
    expect(check(400, [note('n1', 'stalled', { ms: 60 }, 300)]).valid).toBe('valid');
    expect(check(400, [event('n1', 'paused', 90), event('n1', 'resumed', 399)]).valid).toBe('valid');
  });
});
