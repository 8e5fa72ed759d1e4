/** The content of reports, independent of their format. */

import { describe, expect, it } from 'vitest';
import { historyOf, ok } from '../checkers/lib/history.fixture.ts';
import { type Bin, binsOf, recoveriesOf } from '../harness/core/measure/series.ts';
import { pointOfNoReturn } from '../harness/core/model/finding.ts';
import type { Json } from '../harness/core/model/types.ts';
import type { Finding } from '../targets/catalogue/results.ts';
import { findingPage } from './finding-page.ts';
import { asOwnTest, fixtureFinding, fixtureHistory, fixtureSuite, withTests } from './fixtures.ts';
import { renderFinding } from './html/render.ts';
import { displayStatus, findingSentence } from './model.ts';
import { historyCap, outcomesOf } from './run-page.ts';
import { summarize } from './summary.ts';
import { faultText, jsonText, sentence } from './text.ts';
import { orderAxis } from './timeline/axes.ts';
import { nodeLanes } from './timeline/node-lanes.ts';

const ms = 1_000_000;

describe('the report model', () => {
  it('describes the anomaly, or else the reason for the status', () => {
    expect(findingSentence(fixtureFinding())).toMatch(/^Read of k1 at n1 returned \d+ .* before it began\.$/);
    expect(findingSentence(fixtureFinding({ ends: 'missed' }))).toMatch(/^Buggy variant failed/);
  });

  it('shows a passing control as held, not as reproduced', () => {
    const finding = fixtureFinding();
    expect(displayStatus(asOwnTest(finding))).toBe('held');
    expect(findingSentence(asOwnTest(finding))).toContain('No violation in ');
    expect(displayStatus(finding)).toBe('reproduced');
    const fixedAlone = withTests(finding, () => ({ buggy: { tried: 0 } }));
    expect(displayStatus(fixedAlone)).toBe('held');
  });

  it("shows a user's failing program as a violation, with a rerun command", () => {
    const finding: Finding = {
      ...asOwnTest(fixtureFinding({ ends: 'violation' })),
      world: 'process',
      flags: ['--bin', "'node a.mjs'", '--workload', 'lin-kv'],
    };
    expect(displayStatus(finding)).toBe('broken');
    const page = findingPage(finding, fixtureSuite([finding]));
    expect(page.replay).toMatch(
      /^npx pitchpole run -w process --bin 'node a.mjs' --workload lin-kv --seed 0x[0-9a-f]+$/,
    );
  });

  it('selects the blocked operation, the steps before it and the active fault, and counts the rest', () => {
    const { history, anomaly } = fixtureHistory(7, true, 400);
    const summary = summarize(history, anomaly);
    expect(summary.operations).toContain(anomaly?.operations[0]);
    expect(summary.operations.length).toBeLessThanOrEqual(8);
    expect(summary.faults).toEqual([0]);
    expect(summary.totals).toEqual({ operations: 400, faults: 2 });
  });

  it('keeps at most 10,000 operations, including the evidence, and the total', () => {
    const finding = fixtureFinding({ operations: 15_000 });
    const run = findingPage(finding, fixtureSuite([finding])).flaws[0]?.buggy;
    const kept = run?.history?.operations.map(({ index }) => index) ?? [];
    expect(run?.totals.operations).toBe(15_000);
    expect(kept.length).toBeLessThanOrEqual(10_300);
    for (const index of run?.summary?.operations ?? [Number.NaN]) expect(kept).toContain(index);
  });

  it('has only the size of a very large value', () => {
    const finding = fixtureFinding();
    const [first = {}] = finding.tests[0]?.buggy?.shown?.history?.operations ?? [];
    Object.assign(first, { completion: { type: 'ok', output: Array(1e6).fill(1) } });
    const run = findingPage(finding, fixtureSuite([finding])).flaws[0]?.buggy;
    expect(run?.history?.operations[0]?.completion.output).toBe('(1,000,000 values: see the history file)');
  });

  it('computes rates from all operations, including omitted ones', () => {
    const finding = fixtureFinding({ operations: historyCap * 2 });
    const run = findingPage(finding, fixtureSuite([finding])).flaws[0]?.fixed;
    const { operations = [], endedAt = 0 } = finding.tests[0]?.shown?.history ?? {};
    expect(run?.history?.operations.length).toBeLessThan(operations.length);
    const counted = (bins: readonly Bin[]) => bins.map(({ ok, fail, info }) => [ok, fail, info]);
    expect(run && counted(binsOf(outcomesOf(run), endedAt))).toEqual(counted(binsOf(operations, endedAt)));
  });

  it('finds the first divergence between the variants', () => {
    const finding = fixtureFinding();
    const divergence = findingPage(finding, fixtureSuite([finding])).flaws[0]?.divergence;
    expect(divergence?.at).toBeGreaterThan(4_000 * ms);
    expect(divergence?.what).toMatch(/buggy run.*fixed run/);
  });

  it('gives a state machine its own lane, including its initial state', () => {
    const { history } = fixtureHistory(1, false, 10);
    const note = (at: number, from: string, to: string) =>
      ({ at, node: 'n1', kind: 'note', name: 'breaker', data: { instance: 'd1', from, to } }) as const;
    const events = [note(2_000, 'Closed', 'Open'), note(3_000, 'Open', 'HalfOpen')];
    const lane = nodeLanes({ ...history, events }).find(({ label }) => label === 'n1 d1');
    expect(lane?.spans.map(({ from, to, label }) => [from, to, label])).toEqual([
      [0, 2_000, 'Closed'],
      [2_000, 3_000, 'Open'],
      [3_000, history.endedAt, 'HalfOpen'],
    ]);
  });

  it('treats a flag as a state, but not a message recipient', () => {
    const { history } = fixtureHistory(1, false, 10);
    const events = [{ backend: 'b4', isUp: false }, { to: 'd1' } as const].map(
      (data) => ({ at: 5, node: 'n1', kind: 'note', name: 'status', data: data as Json }) as const,
    );
    const states = nodeLanes({ ...history, events }).flatMap(({ spans }) =>
      spans.filter(({ kind }) => kind === 'state'),
    );
    expect(states.map(({ label }) => label)).toEqual(['not up']);
  });

  it('pairs reads with earlier writes, and writes with matching rows of the final read', () => {
    const last = {
      ...ok(
        'effects',
        null,
        [
          ['j', 9],
          ['k', 1],
          ['k', 2],
          ['k', 2],
          ['k', 3],
        ],
        20,
        21,
      ),
      phase: 'final',
    } as const;
    const writes = [1, 2, 3].map((value) => ok('write', value, null, value, value));
    const keyed = [...writes, ok('read', null, 2, 10, 11), ok('read', null, 2, 12, 13)].map((one) => ({
      ...one,
      key: 'k',
    }));
    const history = historyOf({ operations: [...keyed, last] });
    const shown = (operations: number[]) => summarize(history, { name: 'wrong', because: '', operations }).operations;
    expect(shown([3, 4])).toEqual([1, 2, 3, 4]);
    expect(shown([1])).toEqual([1, 5]);
  });

  it('chooses the operations around an anomaly by its keys, never by its explanation', () => {
    const operations = ['a', 'b', 'a'].map((key, at) => ({ ...ok('write', 1, null, at, at), key }));
    const history = historyOf({ operations: [...operations, ok('read', null, 1, 9, 9)] });
    const anomaly = { name: 'wrong', because: 'Key a is wrong.', operations: [], at: 0 };
    expect(summarize(history, { ...anomaly, keys: ['b'] }).operations).toEqual([1]);
    expect(summarize(history, anomaly).operations).toEqual([0, 1, 2, 3]);
  });

  it('prints messages as they were written', () => {
    expect(sentence('process 4711 was killed at 1547 ms')).toBe('Process 4711 was killed at 1547 ms.');
    expect(faultText({ nemesis: 'kill', what: 'process 12 of n1' })).toBe('kill process 12 of n1');
  });

  it("shows the shrunk run's own counterexample", () => {
    const finding = fixtureFinding({ shrunk: true });
    const suite = fixtureSuite([finding]);
    const [, blocked] = /cannot come next: .*?#(\d+)/.exec(renderFinding(finding, suite)) ?? [];
    expect(Number(blocked)).toBe(
      findingPage(finding, suite).flaws[0]?.shrunk?.anomaly?.counterexample?.blocked[0]?.operation,
    );
  });

  it('preserves order and box widths on the order axis', () => {
    const boxes = [
      { from: 0, to: 10, width: 100 },
      { from: 5, to: 1_000_000, width: 40 },
    ];
    const axis = orderAxis(boxes, [7]);
    for (const { from, to, width } of boxes) expect(axis.x(to) - axis.x(from)).toBeGreaterThanOrEqual(width);
    const moments = [0, 5, 7, 10, 500, 1_000_000].map((at) => axis.x(at));
    expect(moments).toEqual([...moments].sort((a, b) => a - b));
  });

  it('measures recovery to the first success invoked after the fault ended', () => {
    const { history } = fixtureHistory(3, true, 300);
    const [first] = recoveriesOf(history.operations, history);
    const until = history.faults[0]?.until ?? 0;
    const next = history.operations
      .filter(({ calledAt, completion }) => calledAt >= until && completion.type === 'ok')
      .map(({ returnedAt }) => returnedAt ?? Number.POSITIVE_INFINITY);
    expect(first?.afterHeal).toBe(Math.min(...next) - until);
  });

  it('every operation falls into exactly one bin', () => {
    const { history } = fixtureHistory(3, true, 300);
    const bins = binsOf(history.operations, history.endedAt);
    expect(bins.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0)).toBe(300);
  });

  it('shortens long lists to their first difference', () => {
    const list = (...items: number[]): string => `[${[...Array(20).keys(), ...items].join(',')}]`;
    expect(sentence(`read ${list(77, 20)}, held ${list(78)}`)).toBe(
      'Read […, 18,19,77,20] (22 values), held […, 18,19,78] (21 values).',
    );
  });

  it('formats a flat record as key=value, and names a nemesis only once', () => {
    expect(jsonText({ to: 'd1', slow: 3 })).toBe('to=d1 slow=3');
    expect(faultText({ nemesis: 'power', what: 'power cut of n1' })).toBe('power cut of n1');
    expect(faultText({ nemesis: 'partition', what: '{n1} | {n2}' })).toBe('partition {n1} | {n2}');
  });
});

describe('the shrunk run', () => {
  it('is shown next to the original run, unless the fixed variant failed', () => {
    const finding = fixtureFinding({ shrunk: true });
    const [flaw] = findingPage(finding, fixtureSuite([finding])).flaws;
    expect(flaw?.shrunk?.variant).toBe('shrunk');
    expect(flaw?.shrunk?.replay).toBe(
      `npx pitchpole replay .pitchpole/runs/${fixtureSuite().id}/histories/shrunk.jsonl`,
    );
    expect(flaw?.shrinkage).toMatchObject({ nodes: 3, of: { nodes: 5 } });
    expect(flaw?.buggy).toBeDefined();
    const regressed = fixtureFinding({ shrunk: true, ends: 'violation' });
    expect(findingPage(regressed, fixtureSuite([regressed])).flaws[0]?.shrunk).toBeUndefined();
  });

  it('is inevitable from the first time after which nearly all reruns fail', () => {
    const moments = [3, 25, 10, 24, 25].map((failed, place) => ({ at: place, failed, of: 25 }));
    expect(pointOfNoReturn(moments)).toBe(3);
    expect(pointOfNoReturn([...moments, { at: 5, failed: 0, of: 25 }])).toBeUndefined();
    expect(pointOfNoReturn(moments, 0.1)).toBe(0);
  });
});
