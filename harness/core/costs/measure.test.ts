/** Plants outages and losses of known sizes in the history of three nodes, of which n1 leads. */
import { describe, expect, it } from 'vitest';
import type { Fault, History, Operation } from '../model/types.ts';
import { createRandom } from '../util/random.ts';
import { percentileIn } from './histogram.ts';
import { labelOfCause } from './labels.ts';
import { costsOf } from './measure.ts';
import { addCosts, type Costs, type Miss } from './model.ts';

const nodes = ['n1', 'n2', 'n3'];
const second = 1e9;

interface Planted {
  readonly label: string;
  readonly faults: readonly (readonly [nemesis: string, node: string])[];
  readonly from: number;
  readonly lasts: number;
  /** How long writes fail, from the first fault on. Reads fail for half as long. */
  readonly outage: number;
  readonly lost: number;
}

const kinds = [
  { label: 'leader is killed', faults: [['kill', 'n1']] },
  { label: 'follower is paused', faults: [['pause', 'n2']] },
  {
    label: 'overlap at leader: crash + machine',
    faults: [
      ['pause', 'n3'],
      ['power', 'n1'],
    ],
  },
] as const;

function plant(seed: number): Planted[] {
  const random = createRandom(seed);
  return Array.from({ length: 8 }, (_, position) => ({
    ...random.pick(kinds),
    from: (5 + 40 * position) * second + random.int(0, second),
    lasts: random.int(2 * second, 5 * second),
    // Many outlast their fault.
    outage: random.chance(0.3) ? 0 : random.int(2 * second, 30 * second),
    lost: random.pick([0, 0, 1, 4]),
  }));
}

function historyOf(
  seed: number,
  operations: readonly Omit<Operation, 'index' | 'process'>[],
  faults: readonly Partial<Fault>[],
) {
  return {
    header: { seed, nodes, workload: 'register' },
    operations: operations.map((operation, index) => ({ ...operation, index, process: 0 })),
    faults: faults.map((fault) => ({ options: {}, ...fault })),
    observations: [{ at: 0, node: 'n1', leads: { term: 1 } }],
    events: [],
    endedAt: 340 * second,
  } as unknown as History;
}

const request = (action: string, node: string, calledAt: number, isOk: boolean, waits = 2e6) => ({
  action,
  node,
  key: 'k',
  input: calledAt,
  calledAt,
  returnedAt: calledAt + waits,
  completion: isOk ? ({ type: 'ok', output: null } as const) : ({ type: 'fail', error: 'no leader' } as const),
});

const measure = (history: History, lost: readonly Miss[] = [], clientNodes = nodes, view = {}): Costs =>
  costsOf({
    history,
    view: { accessOf: ({ action }) => action as 'read' | 'write', ...view },
    clientNodes,
    groups: [],
    misses: { lost, stale: [] },
  });

function run(seed: number, planted: readonly Planted[], interval: number): Costs {
  const operations = Array.from({ length: Math.floor((340 * second) / interval) }, (_, turn) => {
    const [at, action] = [turn * interval, turn % 2 === 0 ? 'write' : 'read'];
    const isDown = planted.some(({ from, outage }) => from <= at && at < from + outage / (action === 'read' ? 2 : 1));
    return request(action, nodes[turn % 3] as string, at, !isDown);
  });
  const faults = planted.flatMap(({ faults, from, lasts }) =>
    faults.map(([nemesis, node], position) => ({
      nemesis,
      nodes: [node],
      from: from + position * second,
      until: from + lasts,
    })),
  );
  const history = historyOf(seed, operations, faults);
  const lost = planted.flatMap(({ from, lost }) => {
    const writes = history.operations.filter(({ action, returnedAt = 0 }) => action === 'write' && returnedAt < from);
    // The loss is noticed only at the end, as with a workload that has final reads.
    return writes.slice(writes.length - lost).map((write) => ({ write, read: history.operations.at(-1) as Operation }));
  });
  return measure(history, lost);
}

const rowsOf = ({ rows }: Costs) => Object.fromEntries(rows.map((row) => [labelOfCause(row.cause, 'leader'), row]));

describe.each([1, 2, 3, 4, 5, 6])('with seed %i', (seed) => {
  const interval = createRandom(seed).pick([20e6, 50e6, 100e6]);
  const plans = [0, 1, 2].map((trial) => plant(10 * seed + trial));
  const trials = plans.map((planted, trial) => run(trial, planted, interval));

  it('the sum of three trials has the planted outages and losses, within its stated precision', () => {
    const rows = rowsOf(addCosts(trials) as Costs);
    expect(Object.keys(rows).sort()).toEqual(
      [...new Set(['no fault', ...plans.flat().map(({ label }) => label)])].sort(),
    );
    for (const { label } of plans.flat()) {
      const planted = plans.flat().filter((one) => one.label === label);
      const row = rows[label] as Costs['rows'][number];
      expect([row.times, row.lostWrites.total]).toEqual([
        planted.length,
        planted.reduce((sum, { lost }) => sum + lost, 0),
      ]);
      for (const [{ longest, outages }, share] of [
        [row.writes, 1],
        [row.reads, 0.5],
      ] as const) {
        const lengths = planted.map(({ outage }) => outage * share).sort((a, b) => a - b);
        const { value = Number.NaN, margin = Number.NaN, seed: trial = -1 } = longest ?? {};
        const [worst = 0, median = 0] = [lengths.at(-1), lengths[Math.ceil(lengths.length / 2) - 1]];
        expect(value).toBeLessThanOrEqual(worst + 2e6);
        expect(margin).toBeLessThan(16 * interval);
        expect(value).toBeGreaterThan(worst - 16 * interval);
        const own = plans[trial]?.find(({ from }) => from === longest?.at) as Planted;
        expect(value + margin).toBeGreaterThanOrEqual(own.outage * share);
        expect(Math.abs((percentileIn(outages, 0.5) ?? Number.NaN) - median)).toBeLessThan(
          0.05 * median + 16 * interval,
        );
      }
    }
  });

  it('a merge of stored shards in any order gives the same table', () => {
    const [a, b, c] = JSON.parse(JSON.stringify(trials));
    expect(addCosts([c, addCosts([b, a])])).toEqual(addCosts(trials));
  });
});

const every = (from: number, to: number, make: (at: number, node: string) => ReturnType<typeof request>) =>
  Array.from({ length: (to - from) * 10 }, (_, turn) => make((from + turn / 10) * second, nodes[turn % 3] as string));
const served = (from: number, to: number) => every(from, to, (at, node) => request('write', node, at, true));
const refused = (from: number, to: number, only?: string) =>
  every(from, to, (at, node) => request('write', only ?? node, at, false));
const fault = (nemesis: string, node: string, from: number, until: number) => ({
  nemesis,
  nodes: [node],
  from: from * second,
  until: until * second,
});

it('requests that were aimed at the dead node alone show no outage, nor that there was none', () => {
  const history = historyOf(
    1,
    [...served(0, 1), ...refused(1, 9, 'n2'), ...served(9, 10)],
    [fault('kill', 'n2', 1, 9)],
  );
  expect(rowsOf(measure(history))['follower is killed']?.writes).toEqual({ outages: {}, latencies: expect.anything() });
});

it('an outage is not taken to last through a time without requests', () => {
  const history = historyOf(1, [...refused(1, 3), ...refused(30, 31), ...served(31, 32)], [fault('kill', 'n1', 1, 30)]);
  const { value = 0, margin = 0 } = rowsOf(measure(history))['leader is killed']?.writes.longest ?? {};
  expect([Math.round(value / second), Math.round((value + margin) / second)]).toEqual([2, 30]);
});

it('a fault during the outage of a healed one is an overlap, and an outage that outlasts the run has no margin', () => {
  const faults = [fault('kill', 'n1', 1, 2), fault('stop', 'n2', 6, 7)];
  const rows = rowsOf(measure(historyOf(1, [...served(0, 3), ...refused(3, 20)], faults)));
  expect(Object.keys(rows).sort()).toEqual(['no fault', 'overlap at leader: crash']);
  expect(rows['overlap at leader: crash']?.writes.longest).toEqual({
    value: expect.any(Number),
    at: second,
    seed: 1,
  });
});

it('a request that waits is not served', () => {
  const waiting = nodes.map((node) => request('write', node, second, true, 4 * second));
  const history = historyOf(1, [...served(0, 1), ...waiting, ...served(5, 6)], [fault('pause', 'n1', 1, 5)]);
  expect(rowsOf(measure(history))['leader is paused']?.writes.longest?.value).toBe(4 * second);
});

it('a loss has no cause if two faults came before the next read', () => {
  const faults = [fault('kill', 'n1', 1, 2), fault('power', 'n2', 6, 7)];
  const history = historyOf(1, [...served(0, 9), request('read', 'n1', 9 * second, true)], faults);
  const [write, read] = [history.operations[0], history.operations.at(-1)] as [Operation, Operation];
  const losing = Object.entries(rowsOf(measure(history, [{ write, read }]))).filter(([, row]) => row.lostWrites.total);
  expect(losing.map(([label]) => label)).toEqual(['one of several earlier faults']);
});

it('a reset that only ends the backoff after a partition is no overlap', () => {
  const faults = [fault('partition', 'n1', 1, 5), { ...fault('reset', 'n1', 6, 6), id: 7 }];
  const history = historyOf(1, [...served(0, 1), ...refused(1, 7), ...served(7, 8)], faults);
  const events = [{ at: 6 * second, node: '?', kind: 'note', name: 'remedy', data: [7] } as const];
  expect(measure({ ...history, events }).rows.map(({ cause }) => cause.kind)).toEqual(['fault', 'none']);
});

it('one request that hangs long after the heal is no outage of the other nodes', () => {
  const hanging = request('write', 'n1', second, false, 10 * second);
  const faults = nodes.map((node) => fault('kill', node, 1, 3));
  const rows = rowsOf(measure(historyOf(1, [...served(0, 1), hanging, ...served(12, 13)], faults)));
  expect(rows['all nodes are killed']?.writes.longest?.value).toBe(2 * second);
});

it('the only node serves nobody while it is dead, even if nobody asks', () => {
  const history = historyOf(1, [...served(0, 1), ...served(5, 6)], [fault('power', 'n1', 1, 4)]);
  expect(rowsOf(measure(history, [], ['n1']))['leader loses power']?.writes.longest?.value).toBe(3 * second);
  expect(rowsOf(measure(history))['leader loses power']?.writes.longest).toBeUndefined();
});

it('a service whose writes are always slow has recovered, although one is on its way at the next fault', () => {
  const slow = (from: number, to: number) =>
    every(from, to, (at, node) => request('write', node, at, true, 0.7 * second));
  const waiting = nodes.map((node) => request('write', node, 5.6 * second, false, second));
  const operations = [...slow(0, 1), ...slow(3, 4), ...waiting, ...slow(8, 9)];
  const rows = rowsOf(measure(historyOf(1, operations, [fault('reset', 'n2', 2, 2), fault('power', 'n1', 6, 7)])));
  expect(Object.keys(rows)).toContain('leader loses power');
});

it('a write is not lost by a fault after which a read has returned a later value', () => {
  const read = (at: number, output: number | null) => ({
    ...request('read', 'n1', at * second, true),
    completion: { type: 'ok' as const, output },
  });
  const operations = [...served(0, 1), ...served(2, 3), read(4, 2.5 * second), ...served(7, 8), read(9, null)];
  const history = historyOf(1, operations, [fault('power', 'n1', 1, 2), fault('wipe', 'n2', 6, 7)]);
  const [write, last] = [history.operations[0], history.operations.at(-1)] as [Operation, Operation];
  const losing = Object.entries(rowsOf(measure(history, [{ write, read: last }]))).filter(
    ([, row]) => row.lostWrites.total,
  );
  expect(losing.map(([label]) => label)).toEqual(['follower loses its disk']);
});

it('routed writes need a failure at one node, and reads of copies at all', () => {
  const view = { isRouted: true, copyRead: 'read' };
  const reads = (from: number, to: number, isOk: boolean, only?: string) =>
    every(from, to, (at, node) => request('read', only ?? node, at, isOk));
  const outageOfReads = (only?: string) => {
    const operations = [...reads(0, 1, true), ...reads(1, 4, false, only), ...reads(4, 5, true)];
    const { rows } = measure(historyOf(1, operations, [fault('kill', 'n2', 1, 4)]), [], nodes, view);
    return Math.round((rows[0]?.reads.longest?.value ?? 0) / second);
  };
  expect([outageOfReads(), outageOfReads('n2')]).toEqual([3, 0]);
});

it('an outage of a very uncertain length is left out of the median', () => {
  const history = historyOf(1, [...refused(1, 3), ...served(31, 32)], [fault('kill', 'n1', 1, 30)]);
  expect(rowsOf(measure(history))['leader is killed']?.writes).toMatchObject({ longest: { at: second } });
  expect(rowsOf(measure(history))['leader is killed']?.writes.outages).toEqual({});
});
