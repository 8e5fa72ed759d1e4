import { describe, expect, test } from 'vitest';
import { nemeses } from '#nemeses/index';
import { notebook, workloads } from '#targets/catalogue/notebook.fixture';
import { defineService } from '../../assembly/define-service.ts';
import { timeLimit } from '../../core/generators/generators.ts';
import { endOfLoad } from '../../core/measure/phases.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { NodeFactory } from '../../core/model/node.ts';
import type { FaultPlan, Scenario, Target, WorkloadPlan } from '../../core/model/target.ts';
import type { History } from '../../core/model/types.ts';
import { quiet, run } from '../run.fixture.ts';

/** After a restart, a node ignores requests for `startsIn`. */
const slowToStart =
  (startsIn: number): NodeFactory =>
  (environment, variant) => {
    const node = (notebook.node as NodeFactory)(environment, variant);
    const readyAt = environment.disk.read('notebook') === undefined ? 0 : environment.clock.monotonic() + startsIn;
    return {
      ...node,
      onRequest: (body, reply) => (environment.clock.monotonic() < readyAt ? undefined : node.onRequest(body, reply)),
    };
  };

const careful = { recoverWithin: seconds(20), failover: true, checkCoverage: true };

const runWith = (faults: readonly FaultPlan[], change: Partial<Scenario> = {}, target: Partial<Target> = {}) =>
  run({
    target: { ...notebook, ...target },
    scenario: { ...quiet, rate: 50, duration: seconds(4), faults, ...careful, ...change },
    registries: { workloads, nemeses },
    stalls: false,
  });

const kill = (target: string, more = {}): FaultPlan => ({
  nemesis: 'kill',
  options: { target },
  first: seconds(1),
  lasts: milliseconds(500),
  ...more,
});

const successesOn = ({ operations }: History, node: string, from: number, to: number) =>
  operations.filter((op) => op.node === node && op.completion.type === 'ok' && op.calledAt > from && op.calledAt < to);

describe('with `recoverWithin`', () => {
  const kills = [kill('n2', { gap: milliseconds(500) })];

  test('each fault waits until the last victim serves again, and the load lasts for all of them', async () => {
    const { history, valid } = await runWith(kills, {}, { node: slowToStart(seconds(3)) });
    expect(valid).toBe('valid');
    expect(history.header.load).toMatchObject({ duration: seconds(4), recoverWithin: seconds(20), failover: true });
    expect(history.faults).toHaveLength(3);
    history.faults.forEach(({ from, until = 0 }, index) => {
      expect(until - from).toBe(milliseconds(500));
      const next = history.faults[index + 1]?.from ?? endOfLoad(history);
      expect(next - until).toBeGreaterThan(seconds(3.4));
      expect(successesOn(history, 'n2', until, next)).not.toEqual([]);
    });
  });

  test('a victim that never recovers ends the load, and the run fails', async () => {
    const { history, anomalies, doubts } = await runWith(kills, {}, { node: slowToStart(seconds(999)) });
    expect(anomalies).toEqual(['no-recovery']);
    expect(doubts[0]).toMatch(/^no recovery from kill \(killed n2\): no request to n2 succeeded .*limit: 20/);
    expect(history.faults).toHaveLength(1);
    expect(endOfLoad(history)).toBeLessThan(seconds(23));
  });

  test('faults that were planned to overlap still do', async () => {
    const { history, valid } = await runWith([kill('n2', { lasts: seconds(2) }), kill('n3', { first: seconds(2) })]);
    const [long, short] = history.faults;
    expect(short?.until).toBeLessThan(long?.until ?? 0);
    expect(valid).toBe('valid');
  });

  test("a service that was down at its turn of `target: 'next'` gets another", async () => {
    const pause = { nemesis: 'pause', options: { target: 'next' }, first: seconds(2), lasts: milliseconds(100) };
    const { verdicts, valid } = await runWith([kill('all', { lasts: seconds(2) }), pause]);
    expect(verdicts.at(-1)?.summary).toBe('Covered n1, n2, n3 (kill, pause).');
    expect(valid).toBe('valid');
  });

  test('no fault is injected after the generator has run out', async () => {
    const idle = {
      ...workloads.idle,
      generator: (plan: WorkloadPlan) => timeLimit(plan.duration, workloads.idle.generator(plan)),
    };
    const { history } = await run({
      target: { ...notebook, node: slowToStart(seconds(3)) },
      scenario: { ...quiet, workload: 'idle', rate: 50, duration: seconds(4), faults: kills, ...careful },
      registries: { workloads: { idle }, nemeses },
    });
    expect(history.faults).toHaveLength(1);
    expect(history.endedAt).toBeLessThan(seconds(5));
  });

  test('the same seed gives the same history', async () => {
    expect((await runWith(kills)).lines).toEqual((await runWith(kills)).lines);
  });
});

describe('a run is inconclusive', () => {
  test('if a kill hits a node that has not come back', async () => {
    const faults = [kill('n2', { lasts: seconds(2) }), kill('n2', { first: seconds(2) })];
    const { valid, doubts } = await runWith(faults, { recoverWithin: 0 });
    expect(doubts).toEqual([
      expect.stringMatching(/^the kill at 2.* tested nothing, because n2 was not up: .*kill at 1/),
    ]);
    expect(valid).toBe('unknown');
    expect((await runWith(faults, { recoverWithin: 0, checkCoverage: false })).valid).toBe('valid');
  });

  test.each(['kill', 'pause', 'stop', 'power'])('if its only %s was planned for a dead node', async (nemesis) => {
    const late = { nemesis, options: { target: 'n2', count: 1 }, first: seconds(2), lasts: milliseconds(100) };
    const { valid, doubts } = await runWith([kill('n2', { lasts: seconds(2) }), late]);
    expect(doubts).toEqual([expect.stringContaining('n2 was not up')]);
    expect(valid).toBe('unknown');
  });

  test('if a client node never served', async () => {
    const node: NodeFactory = (environment, variant) => ({
      ...(notebook.node as NodeFactory)(environment, variant),
      ...(environment.self === 'n3' ? { onRequest() {} } : {}),
    });
    const { valid, doubts } = await runWith([], { workload: 'idle' }, { node });
    expect(doubts).toEqual([expect.stringMatching(/^n3 never served: all \d+ of its operations failed/)]);
    expect(valid).toBe('unknown');
    const unused = await runWith([], { workload: 'idle', concurrency: 2 });
    expect(unused.doubts).toEqual([expect.stringContaining('n3 never served, because no client used it')]);
  });

  test('if it aims at the leader and never finds one', async () => {
    const { doubts } = await runWith([kill('primary'), kill('n2')], {}, { leads: () => undefined });
    expect(doubts).toEqual([expect.stringContaining('no fault reached the leader')]);
  });
});

describe('with `failover`', () => {
  const during = ({ operations, faults: [fault] }: History) =>
    operations.filter(({ calledAt }) => calledAt > (fault?.from ?? 0) && calledAt < (fault?.until ?? 0));
  const outage = (target: string) => [kill(target, { lasts: seconds(2) })];

  test('the load moves to the live nodes and comes back, and no process changes its node', async () => {
    const { history } = await runWith(outage('n2'), { rate: 200 });
    const operations = during(history);
    expect(operations.length).toBeGreaterThan(350);
    expect(operations.filter(({ node }) => node === 'n2').length).toBeLessThan(15);
    expect(successesOn(history, 'n2', seconds(3), seconds(5)).length).toBeGreaterThan(30);
    const nodes = new Map(
      history.operations.map(({ process, node }) => [process, node]).reverse() as [number, string][],
    );
    expect(history.operations.filter((op) => op.phase === 'main' && nodes.get(op.process) !== op.node)).toEqual([]);
  });

  test('the load slows down while all nodes are down', async () => {
    const { history, valid } = await runWith(outage('all'), { rate: 200 });
    expect(during(history).length).toBeLessThan(40);
    expect(valid).toBe('valid');
  });

  test('a node that is cut off from its peers keeps its clients', async () => {
    const cut = { nemesis: 'partition', options: { between: ['n1', 'n2'] }, first: seconds(1), lasts: seconds(2) };
    const { history } = await runWith([cut]);
    // Two clients, with a timeout of 200 ms.
    expect(during(history).filter(({ node }) => node === 'n2').length).toBeGreaterThan(12);
  });
});

describe('the default suite of a service', () => {
  const service = {
    name: 'shop',
    nodes: 3,
    container: () => ({ image: 'shop', ports: [80] }),
    clients: { adds: () => ({}) as never },
  };
  const { patterns } = defineService(service);
  const covered = async (test: string, ids: Record<string, string>, duration?: number) => {
    const scenario = patterns.find(({ id }) => id === `shop/${test}`)?.controls?.[0]?.scenario as Scenario;
    const target = { roles: () => ids, clientRole: 'node' };
    const result = await runWith(
      scenario.faults,
      { ...scenario, rate: 30, duration: duration ?? scenario.duration },
      target,
    );
    expect(result.doubts).toEqual([]);
    expect(result.valid).toBe('valid');
    return result.verdicts.find(({ checker }) => checker === 'coverage')?.summary;
  };
  // The replicas forward to the first node, and never talk to each other.
  const stack = { db: 'behind', 'api-1': 'node', 'api-2': 'node', web: 'node', worker: 'behind' };

  test('has a baseline, and tests for processes and for links', () => {
    expect(patterns.map(({ id }) => id.slice(5))).toEqual(['none', 'kill', 'pause', 'partition', 'links']);
  });

  test.each(['kill', 'pause'])('%s reaches every service, however short the run', async (fault) => {
    expect(await covered(fault, stack, seconds(2))).toMatch(
      new RegExp(`^Covered api-[12], db, web, worker \\(${fault}\\)\\.$`),
    );
  });

  test('breaks every link that carries traffic, and no other', async () => {
    expect(await covered('partition', stack)).toBe('Covered api ↔ db, db ↔ web (one-way partition, partition).');
    expect(await covered('links', stack)).toBe('Covered api ↔ db, db ↔ web (loss, reset, slow).');
  });

  test.each(['kill', 'pause', 'partition'])('with `leads`, %s reaches the leader', async (fault) => {
    const clustered = defineService({ ...service, inspect: async () => ({}), leads: () => true }).patterns;
    const scenario = clustered.find(({ id }) => id === `shop/${fault}`)?.controls?.[0]?.scenario as Scenario;
    const { verdicts, valid } = await runWith(scenario.faults, { ...scenario, rate: 30 });
    expect(verdicts.at(-1)?.summary).toMatch(new RegExp(`the leader \\(${fault}\\)`));
    expect(valid).toBe('valid');
  });

  test('puts each of five peers in a minority of two, and so the leader too', async () => {
    const five = defineService({ ...service, nodes: 5 }).patterns;
    const scenario = five.find(({ id }) => id === 'shop/partition')?.controls?.[0]?.scenario as Scenario;
    const { history } = await runWith(scenario.faults, { ...scenario, nodes: 5, rate: 30 });
    const minorities = history.faults.flatMap(({ what }) => /^\{(n\d) (n\d)\} \|/.exec(what)?.slice(1) ?? []);
    expect(new Set(minorities).size).toBe(5);
  });

  test('splits replicas that talk to each other', async () => {
    expect(await covered('partition', { n1: 'node', n2: 'node', n3: 'node' })).toMatch(/n1, n2, n3 \(partition\)/);
  });
});
