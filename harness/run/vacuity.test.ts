import { describe, expect, test } from 'vitest';
import { milliseconds, seconds } from '../core/model/define.ts';
import { type FlawFinding, isUnjudged, type RunResult } from '../core/model/finding.ts';
import type { NodeFactory } from '../core/model/node.ts';
import type { Completion, History } from '../core/model/types.ts';
import { conclude } from '../suite/results/conclude.ts';
import { notebook, scenario } from './notebook.fixture.ts';
import { answering, quiet, run, withClient } from './run.fixture.ts';
import type { RunOptions } from './run.ts';
import { refuseUnreachable, unserved } from './vacuity.ts';

const always = (completion: Completion) => withClient(answering(() => completion));
const ok: Completion = { type: 'ok', output: { numbers: [] } };

/** Nodes that hear everything, and from the `after`-th request on answer nobody, not even after a restart. */
function mute(after: number): NodeFactory {
  let heard = 0;
  return (environment, variant) => {
    const node = (notebook.node as NodeFactory)(environment, variant);
    return { ...node, onRequest: (body, reply) => (heard++ < after ? node.onRequest(body, reply) : undefined) };
  };
}

const silentAfter = (requests: number): Partial<RunOptions> => ({ target: { ...notebook, node: mute(requests) } });

describe('a run proves nothing', () => {
  test('where all that clients ask for is refused', async () => {
    const { valid, vacuous } = await run(always({ type: 'fail', error: 'HTTP 404' }));
    expect(valid).toBe('unknown');
    expect(vacuous).toMatch(/^none of \d+ operations succeeded \(HTTP 404\): look at what the client asks for/);
  });

  test('where one of the actions never succeeds', async () => {
    const { history } = await run(
      withClient(answering(({ input }) => ((input as number) % 2 === 0 ? { type: 'fail', error: 'HTTP 404' } : ok))),
    );
    const operations = history.operations.map((one) => ({
      ...one,
      action: one.completion.type === 'ok' ? 'read' : 'write',
    }));
    expect(unserved({ ...history, operations }, true)[0]?.summary).toMatch(
      /none of \d+ operations `write` succeeded \(HTTP 404\)/,
    );
  });

  test('where hardly anything gets through, unless its scenario asks for less', async () => {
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
    expect(vacuous).toMatch(/^only \d+ of \d+ operations of the load succeeded \(.* % are needed/);
    const modest = await run({ ...seldom, scenario: { ...quiet, leastSuccess: 0 } });
    expect(modest.valid).toBe('valid');
  });

  test('where it is too short for any fault', async () => {
    const { valid, vacuous } = await run({ scenario: { ...scenario, duration: milliseconds(300) } });
    expect(valid).toBe('unknown');
    expect(vacuous).toBe(
      'no fault was injected within 0.3 s, and some were asked for: give the run more time (--duration)',
    );
  });
});

describe('a target that serves nobody', () => {
  test('is convicted where nothing succeeds before the first fault, nor at the end', async () => {
    const { valid, anomalies, verdicts } = await run({ ...silentAfter(0), scenario });
    expect(valid).toBe('invalid');
    expect(anomalies).toEqual(['unavailable']);
    expect(verdicts[0]?.anomalies[0]?.because).toMatch(
      /^None of \d+ operations succeeded from 0\.\d+ s to 0\.\d+ s, before any fault, nor did any after all faults were healed \(.*timeout\)\.$/,
    );
  });

  test('is convicted where it stops in calm, and is never back', async () => {
    const faults = [{ nemesis: 'dark', first: seconds(3), lasts: milliseconds(100) }];
    const { anomalies, verdicts } = await run({ ...silentAfter(30), scenario: { ...scenario, faults } });
    expect(anomalies).toEqual(['unavailable']);
    expect(verdicts[0]?.anomalies[0]?.because).toMatch(
      /^None of \d+ operations succeeded from 0\.\d+ s to 3\.00 s, though it had served until then, and before any fault, nor did any after/,
    );
  });

  test('is unknown where it stops after a fault and is never back, with last reads and without', async () => {
    const faults = [{ nemesis: 'dark', first: milliseconds(500), lasts: milliseconds(100) }];
    const late = (): Partial<RunOptions> => ({ ...silentAfter(300), scenario: { ...scenario, faults } });
    const { vacuous } = await run(late());
    expect(vacuous).toMatch(
      /succeeded, but none of the last \d+ \(timeout\), with all faults healed: look whether it still runs$/,
    );
    const unread = await run({ ...late(), scenario: { ...scenario, faults, workload: 'idle' } });
    expect(unread.vacuous).toMatch(/succeeded, but none of the last \d+ \(timeout\)/);
  });

  test('is acquitted of it where it was hit from the beginning', async () => {
    const from = { ...scenario, faults: [{ nemesis: 'dark', first: 0, lasts: seconds(4) }] };
    const { anomalies } = await run({ scenario: from });
    expect(anomalies).toEqual([]);
  });

  test('is not convicted by a client of its own sockets, but for time-outs', async () => {
    const { history } = await run(silentAfter(0));
    expect(unserved(history, true)[0]?.valid).toBe('invalid');
    const told = history.operations.map((one) => ({
      ...one,
      completion: { type: 'info', error: 'HTTP 500' } as const,
    }));
    expect(unserved({ ...history, operations: told }, true)[0]?.valid).toBe('unknown');
  });
});

test('a system that no client could connect to is not judged: the port is wrong', async () => {
  const { history } = await run(always({ type: 'info', error: 'Error: connect ECONNREFUSED 127.0.0.1:9' }));
  expect(() => refuseUnreachable(history)).toThrow(
    /No client could connect to `notebook`: all \d+ operations ended with/,
  );
  const [first, ...rest] = history.operations;
  const once = { ...first, completion: ok } as History['operations'][number];
  expect(() => refuseUnreachable({ ...history, operations: [once, ...rest] })).not.toThrow();
});

describe('of many runs', () => {
  const vacuous: RunResult = {
    ...{
      seed: 1,
      variant: {},
      valid: 'unknown',
      verdicts: [],
      anomalies: [],
      operations: 1,
      faults: 0,
      milliseconds: 1,
    },
    ...{ doubts: ['no fault was injected'], vacuous: 'no fault was injected' },
  };
  const control = { name: 'c', about: '', switches: {}, expect: [], scenario };
  const concluded = (count: number) =>
    conclude(control, {
      ...{ flawedTried: 0, fixedTried: 10, convicted: [], alarmed: [], interrupted: false, asPlanned: true },
      unknown: Array.from({ length: count }, () => vacuous),
    });

  test('a few that prove nothing are left out of the count', () => {
    expect(concluded(3)).toEqual({
      status: 'reproduced',
      because: 'it was acquitted on 7 seeds (3 more prove nothing: no fault was injected)',
    });
  });

  test('nothing is proven where most prove nothing, and that is no pass', () => {
    const { status } = concluded(6);
    expect(status).toBe('unknown');
    const finding = { status, fixedTried: 10, fixedUnknown: 6, flawed: { ...vacuous, valid: 'invalid' } };
    expect(isUnjudged(finding as unknown as FlawFinding)).toBe(true);
    expect(isUnjudged({ ...finding, fixedUnknown: 4 } as unknown as FlawFinding)).toBe(false);
  });
});
