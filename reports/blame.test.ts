import { describe, expect, it } from 'vitest';
import { linearizable } from '../checkers/consistency/linearizable.ts';
import { type Draft, fault, historyOf, info, ok } from '../checkers/lib/history.fixture.ts';
import type { Fault, History } from '../harness/core/model/types.ts';
import { type Anomaly, invalid, type Verdict } from '../harness/core/model/verdict.ts';
import type { Finding, SuiteResult } from '../targets/catalogue/results.ts';
import { findingPage } from './finding-page.ts';
import { asOwnTest, fixtureFinding, fixtureSuite } from './fixtures.ts';
import { annotations, markdownSummary } from './github.ts';
import { renderFinding, renderIndex } from './html/render.ts';
import { junitText } from './junit.ts';
import { findingBlame, findingSentence } from './model.ts';
import type { Screen } from './reporter.ts';
import { createTerminalReporter } from './terminal/terminal.ts';

/** A failed test of a user's service. */
function failure(id: string, history: History, verdicts: readonly Verdict[]): Finding {
  const base = fixtureFinding({ ends: 'violation', operations: 20 });
  const counts = { operations: history.operations.length, faults: history.faults.length };
  const run = { seed: 1, variant: {}, valid: 'invalid', anomalies: [], doubts: [], milliseconds: 1 } as const;
  return asOwnTest({ ...base, pattern: { ...base.pattern, id } }, { shown: { ...run, ...counts, verdicts, history } });
}

const staleRead = (key: string, at: number, value = 1): Draft[] => [
  ok('write', value, null, at - 40, at - 35, { key }),
  ok('write', value + 1, null, at - 30, at - 25, { key }),
  ok('read', null, value, at - 5, at, { key, node: 'n2', process: 1 }),
];

function register(id: string, operations: readonly Draft[], faults: readonly Fault[], workload = 'register'): Finding {
  const history = historyOf({ operations, faults, header: { model: 'cas-register', workload } });
  return failure(id, history, [linearizable().check(history)]);
}

function terminalText(suite: SuiteResult): string {
  const written: string[] = [];
  const screen: Screen = {
    write: (text) => void written.push(text),
    live: false,
    columns: 80,
    colors: 0,
    now: () => 0,
  };
  createTerminalReporter({ screen, progressScreen: screen }).end(suite, []);
  return written.join('');
}

const partition = fault('partition', ['n3'], 1980, 4000, { what: '{n1 n2} | {n3}' });
const blame = (finding: Finding, ...others: Finding[]) => findingBlame(finding, { findings: [finding, ...others] });

describe('stale reads before and during a partition', () => {
  const operations = [...staleRead('k1', 300), ...staleRead('k1', 2500, 3), ...staleRead('k8', 3000)];
  const finding = register('store/partition', operations, [partition]);
  const suite = fixtureSuite([finding]);

  it.each([
    ['the terminal', terminalText(suite)],
    ['JUnit', junitText(suite)],
    ['annotations', annotations(suite)],
    ['the job summary', markdownSummary(suite)],
    ['the index', /<body.*<template/s.exec(renderIndex(suite))?.[0]],
    ['the headline of the page', /<header.*<\/header>/s.exec(renderFinding(finding, suite))?.[0]],
  ])('reports the earliest and blames no fault in %s', (_, text) => {
    expect(text).toContain('Stale read: n2 returned 1 for k1, although it had already become 2.');
    expect(text).toContain('happens without faults: it was seen at 0.300 s, and the first fault began at 1.980 s.');
    expect(text).not.toMatch(/k8|cut off|the fault/);
  });

  it('draws the earliest, without the fault', () => {
    expect(findingPage(finding, suite).flaws[0]?.fixed?.summary).toMatchObject({ evidence: [0, 1, 2], faults: [] });
  });
});

describe('a stale read during a partition', () => {
  const finding = register('store/partition', staleRead('k1', 3000), [partition]);
  const coincidence = 'Operation #2 coincided with the fault `partition {n1 n2} | {n3}` (from 1.980 s to 4.000 s).';

  it('names the fault as a coincidence', () => {
    expect(blame(finding)).toBe(coincidence);
  });

  it('names no fault if the test without faults failed in the same way', () => {
    const none = register('store/none', staleRead('k5', 700), []);
    expect(blame(finding, none)).toBe('This also happens without faults: store/none failed with the same anomaly.');
    expect(blame(none, finding)).toBe('This happens without faults: the run injected none.');
  });

  it.each([
    ['another anomaly', register('store/none', [ok('read', null, 7, 0, 1)], [])],
    ['another workload', register('store/none', staleRead('k1', 700), [], 'prices')],
    ['another target', { ...register('other/none', staleRead('k1', 700), []), target: 'other' }],
    ['faults of its own', register('store/kill', staleRead('k1', 3000), [partition])],
  ])('ignores a failed test with %s', (_, other) => {
    expect(blame(finding, other)).toBe(coincidence);
  });
});

it.each([
  [4500, /^Operation #0 came 460 ms after the fault `partition/],
  [9000, /^No fault was active within 1 s of its operations, which ended at 9.000 s/],
])('relates a stale read at %i ms to a partition that has ended', (at, expected) => {
  expect(blame(register('store/partition', staleRead('k1', at), [partition]))).toMatch(expected);
});

it('does not count a skipped fault', () => {
  const faults = [fault('kill', [], 10, 400, { skipped: 'no leader' }), partition];
  expect(blame(register('store/partition', staleRead('k1', 300), faults))).toContain('first fault began at 1.980 s');
});

describe('an order that the final read does not find', () => {
  const faults = [fault('kill', ['redis'], 3000, 4000), fault('kill', ['api'], 9000, 9900)];
  const lost = (operations: readonly number[], because = 'lost'): Anomaly => ({ name: 'lost', because, operations });
  const shop = (orders: readonly Draft[], ...verdicts: Verdict[]): Finding => {
    const operations = [...orders, ok('books', null, [], 10_000, 10_010, { phase: 'final' })];
    return failure('shop/kill', historyOf({ operations, faults }), verdicts);
  };
  const order = (at: number): Draft => ok('order', 1, null, at, at + 10);

  it.each([
    [info('order', 1, 2990, 3100), 'Operation #0 coincided with the fault `kill redis`'],
    [order(2950), 'Operation #0 came 40 ms before the fault `kill redis`'],
    [order(6000), 'No fault was active within 1 s of operation #0 at 6.010 s.'],
    // A later fault may have destroyed it, so this does not show that it happens without faults.
    [order(100), 'No fault was active within 1 s of operation #0 at 0.110 s.'],
  ])('uses the time of the order, whether or not the proof lists the read: %#', (draft, expected) => {
    expect(blame(shop([draft], invalid('shipped', [lost([0, 1])], '')))).toContain(expected);
    expect(blame(shop([draft], invalid('shipped', [lost([0])], '')))).toContain(expected);
  });

  it('ignores a repeat of the order during a later fault', () => {
    const verdict = invalid('shipped', [{ ...lost([0, 1, 2]), name: 'lost-effect' }], '');
    expect(blame(shop([order(100), order(3500)], verdict))).toContain('No fault was active within 1 s of operation #0');
  });

  it('links no fault to a proof that has only the final read', () => {
    expect(blame(shop([], invalid('shipped', [lost([0])], '')))).toContain('does not show when this began');
  });

  it('puts the earliest order first, across checkers', () => {
    const late = invalid('charged', [lost([2, 3], 'third')], '');
    const early = invalid('shipped', [lost([1, 3], 'second'), lost([0, 3], 'first')], '');
    expect(findingSentence(shop([order(100), order(200), order(300)], late, early))).toBe('First.');
  });
});

it('names the fault of a crash point, and leaves the name of its service in lower case', () => {
  const history = historyOf({ operations: [ok('order', null, 1, 0, 5, { key: 'order-1' })], faults: [partition] });
  const because = 'api killed after `db: COMMIT`. Lost effect: order-1';
  const anomaly = { name: 'lost-effect', because, operations: [0], fault: history.faults[0]?.id ?? -1 };
  const finding = failure('shop/crash-points', history, [invalid('shipped', [anomaly], because)]);
  expect(findingSentence(finding)).toBe(`${because}.`);
  expect(blame(finding)).toBe('Faults were tried one at a time, and this followed the one at 1.980 s.');
});
