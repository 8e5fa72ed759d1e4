import { describe, expect, test } from 'vitest';
import { nemeses, notebook, scenario, workloads } from '#targets/catalogue/notebook.fixture';
import type { RunResult } from '#targets/catalogue/results';
import { testOf } from '#targets/catalogue/tests';
import type { Nemesis } from '../../core/faults/cluster.ts';
import { limit } from '../../core/generators/generators.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { NodeFactory } from '../../core/model/node.ts';
import type { Scenario, WorkloadPlan } from '../../core/model/target.ts';
import type { Completion, History } from '../../core/model/types.ts';
import { abstained } from '../../core/model/verdict.ts';
import { decide } from '../../core/test/decide.ts';
import { concernsOfSeeds, describePass } from '../../loop/results/conclude.ts';
import { answering, quiet, run, withClient } from '../run.fixture.ts';
import type { RunConfig } from '../run.ts';
import { scriptOf } from '../script.ts';
import { refuseUnreachable, servingVerdicts } from './vacuity.ts';

const always = (completion: Completion) => withClient(answering(() => completion));
const ok: Completion = { type: 'ok', output: { numbers: [] } };

/** Nodes that stop responding after `after` requests in total, even if they are restarted. */
function mute(after: number): NodeFactory {
  let received = 0;
  return (environment, variant) => {
    const node = (notebook.node as NodeFactory)(environment, variant);
    return { ...node, onRequest: (body, reply) => (received++ < after ? node.onRequest(body, reply) : undefined) };
  };
}

const silentAfter = (requests: number): Partial<RunConfig> => ({ target: { ...notebook, node: mute(requests) } });

describe('a run is vacuous', () => {
  test('if every request is rejected', async () => {
    const { valid, vacuous } = await run(always({ type: 'fail', error: 'HTTP 404' }));
    expect(valid).toBe('unknown');
    expect(vacuous).toMatch(/^none of \d+ operations succeeded \(HTTP 404\)/);
  });

  test('if one of the actions never succeeds', async () => {
    const { history } = await run(
      withClient(answering(({ input }) => ((input as number) % 2 === 0 ? { type: 'fail', error: 'HTTP 404' } : ok))),
    );
    const operations = history.operations.map((operation) => ({
      ...operation,
      action: operation.completion.type === 'ok' ? 'read' : 'write',
    }));
    expect(servingVerdicts({ ...history, operations }, true)[0]?.summary).toMatch(
      /none of \d+ `write` operations succeeded \(HTTP 404\)/,
    );
  });

  test('if the success rate is below `leastSuccess`', async () => {
    const kept = Array.from({ length: 20 }, (_, index) => 50 * index);
    const seldom = withClient(
      answering(({ action, input }) =>
        action === 'read' || kept.includes(input as number)
          ? { type: 'ok', output: { numbers: kept } }
          : { type: 'fail', error: 'too busy' },
      ),
    );
    const { valid, vacuous } = await run(seldom);
    expect(valid).toBe('unknown');
    expect(vacuous).toMatch(/^only \d+ of \d+ operations succeeded, .*`leastSuccess` requires 5%/);
    const modest = await run({ ...seldom, scenario: { ...quiet, leastSuccess: 0 } });
    expect(modest.valid).toBe('valid');
  });

  test('if it is too short for any fault', async () => {
    const { valid, vacuous } = await run({ scenario: { ...scenario, duration: milliseconds(300) } });
    expect(valid).toBe('unknown');
    expect(vacuous).toBe('no fault was injected within 300 ms: increase --duration');
  });
});

describe('a run that tested too little', () => {
  const quietTest = testOf({ name: 'quiet', about: '', scenario: { ...quiet, duration: seconds(3) } });
  const brief = { ...quiet, duration: milliseconds(500) };

  test('is inconclusive with a handful of operations, unless they are scripted', async () => {
    const tiny = { test: quietTest, scenario: { ...quiet, rate: 100, duration: milliseconds(30) } };
    const { valid, vacuous, history } = await run(tiny);
    expect([valid, vacuous]).toEqual(['unknown', expect.stringMatching(/^only \d operations ran \(minimum: 20\)/)]);
    expect((await run({ ...tiny, script: scriptOf(history, milliseconds(30)) })).valid).toBe('valid');
  });

  test('passes if the generator had no more operations', async () => {
    const { adds } = workloads;
    const two = { ...adds, generator: (plan: WorkloadPlan) => limit(2, adds.generator(plan)) };
    expect((await run({ registries: { workloads: { adds: two }, nemeses } })).valid).toBe('valid');
  });

  test('is inconclusive if one of its faults never began, unless the plan leaves that to chance', async () => {
    const early = { nemesis: 'dark', first: milliseconds(200), lasts: milliseconds(50) };
    const late = { nemesis: 'later', first: seconds(2), lasts: milliseconds(50) };
    const registries = { workloads, nemeses: { ...nemeses, later: nemeses.dark as Nemesis } };
    const { vacuous } = await run({ registries, scenario: { ...brief, faults: [early, late] } });
    expect(vacuous).toBe('the later fault did not begin within 500 ms: increase --duration');
    expect((await run({ registries, scenario: { ...brief, faults: [early, { swarm: [late] }] } })).valid).toBe('valid');
  });

  test('is inconclusive if it was shortened and the checker of its flaw had nothing to check', async () => {
    const checkers = [{ name: 'order', check: () => abstained('order', 'no waits', ['starvation']) }];
    const resultOf = (expect: readonly string[], planned: Scenario) =>
      run({
        test: testOf({ name: 'quiet', about: '', switches: {}, expect, scenario: planned }),
        scenario: { ...brief, checkers },
      });
    const { vacuous } = await resultOf(['starvation'], quiet);
    expect(vacuous).toBe('the order checker had nothing to check (no waits): increase --duration or --rate');
    expect((await resultOf([], quiet)).valid).toBe('unknown');
    expect((await resultOf(['lost-write'], quiet)).valid).toBe('valid');
    expect((await resultOf(['starvation'], brief)).valid).toBe('valid');
  });
});

describe('an unresponsive target', () => {
  test('fails if nothing succeeds before the first fault or in the final reads', async () => {
    const { valid, anomalies, verdicts } = await run({ ...silentAfter(0), scenario });
    expect(valid).toBe('invalid');
    expect(anomalies).toEqual(['unavailable']);
    expect(verdicts[0]?.anomalies[0]?.because).toMatch(
      /^Unavailable: none of \d+ operations succeeded \(.*timeout\) from .*, before any fault\. The final reads failed too\.$/,
    );
  });

  test('fails if it stops before any fault and never recovers', async () => {
    const faults = [{ nemesis: 'dark', first: seconds(3), lasts: milliseconds(100) }];
    const { anomalies, verdicts } = await run({ ...silentAfter(30), scenario: { ...scenario, faults } });
    expect(anomalies).toEqual(['unavailable']);
    expect(verdicts[0]?.anomalies[0]?.because).toMatch(
      /to 3 s, before any fault\. Earlier operations had succeeded\. The final reads failed too\.$/,
    );
  });

  test('is inconclusive if it stops after a fault and the run has no recovery check, with or without final reads', async () => {
    const faults = [{ nemesis: 'dark', first: milliseconds(500), lasts: milliseconds(100) }];
    for (const workload of ['adds', 'idle']) {
      const mute = { name: 'mute', about: '', switches: {}, expect: ['lost-write'], scenario };
      const unchecked = { variant: 'buggy', test: testOf(mute, 'buggy') } as const;
      const { vacuous } = await run({ ...silentAfter(300), ...unchecked, scenario: { ...scenario, faults, workload } });
      expect(vacuous).toMatch(/but the last \d+ failed after all faults were healed \(timeout\)/);
    }
  });

  test('is inconclusive if its queue grew until everything timed out', async () => {
    const queued: NodeFactory = ({ timers, clock }) => {
      let freeAt = 0;
      return {
        start() {},
        onMessage() {},
        inspect: () => null,
        onRequest(_, reply) {
          freeAt = Math.max(freeAt, clock.monotonic()) + milliseconds(40);
          timers.set(`${freeAt}`, freeAt - clock.monotonic(), () => reply({ numbers: [] }));
        },
      };
    };
    const overloaded = { ...quiet, nodes: 1, concurrency: 40, rate: 60, duration: seconds(4) };
    const { anomalies, vacuous } = await run({ target: { ...notebook, node: queued }, scenario: overloaded });
    expect(anomalies).toEqual([]);
    expect(vacuous).toMatch(/the load is more than the system can serve/);
  });

  test('does not fail if a fault was active from the start', async () => {
    const from = { ...scenario, faults: [{ nemesis: 'dark', first: 0, lasts: seconds(4) }] };
    const { anomalies } = await run({ scenario: from });
    expect(anomalies).toEqual([]);
  });

  test('with clients that open their own sockets, fails only on timeouts', async () => {
    const { history } = await run(silentAfter(0));
    expect(servingVerdicts(history, true)[0]?.valid).toBe('invalid');
    const validityWith = (completion: Completion) => {
      const operations = history.operations.map((operation) => ({ ...operation, completion }));
      return servingVerdicts({ ...history, operations }, true)[0]?.valid;
    };
    expect(validityWith({ type: 'info', error: 'HTTP 500' })).toBe('unknown');
    expect(validityWith({ type: 'info', error: 'gave up', kind: 'timeout' })).toBe('invalid');
    expect(validityWith({ type: 'info', error: 'bad timeout parameter', kind: 'other' })).toBe('unknown');
  });
});

test('a run in which no client could connect is an error', async () => {
  const { history } = await run(always({ type: 'info', error: 'Error: connect ECONNREFUSED 127.0.0.1:9' }));
  expect(() => refuseUnreachable(history)).toThrow(
    /No client could connect to `notebook`: all \d+ operations ended with/,
  );
  const [first, ...rest] = history.operations;
  const once = { ...first, completion: ok } as History['operations'][number];
  expect(() => refuseUnreachable({ ...history, operations: [once, ...rest] })).not.toThrow();
});

test('a run in which a fault broke the first connection is only inconclusive', async () => {
  const faults = [{ nemesis: 'dark', first: 0, lasts: seconds(1) }];
  const reset = always({ type: 'info', error: 'Error: read ECONNRESET' });
  const { history, valid } = await run({ ...reset, scenario: { ...quiet, faults } });
  expect(() => refuseUnreachable(history)).not.toThrow();
  expect(valid).toBe('unknown');
});

describe('across seeds', () => {
  const vacuous: RunResult = {
    seed: 1,
    variant: {},
    valid: 'unknown',
    verdicts: [],
    anomalies: [],
    operations: 1,
    faults: 0,
    milliseconds: 1,
    doubts: ['no fault was injected'],
    vacuous: 'no fault was injected',
  };
  const control = testOf({ name: 'c', about: '', scenario });
  function concluded(count: number) {
    const runs = { tried: 10, failed: [], alarmed: [], inconclusive: Array.from({ length: count }, () => vacuous) };
    const { outcome, cause } = decide([...concernsOfSeeds(control, runs, { interrupted: false })]);
    return { outcome, because: cause?.because ?? describePass(runs, { interrupted: false }) };
  }

  test('a few vacuous runs are left out of the count', () => {
    expect(concluded(3)).toEqual({
      outcome: 'PASS',
      because: expect.stringMatching(/\b7 seeds.*\b3\b.*no fault was injected/),
    });
  });

  test('the result is inconclusive if most runs are vacuous', () => {
    expect(concluded(6).outcome).toBe('INCONCLUSIVE');
  });
});
