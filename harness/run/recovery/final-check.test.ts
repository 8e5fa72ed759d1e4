import { describe, expect, test } from 'vitest';
import { nemeses } from '#nemeses/index';
import { notebook } from '#targets/catalogue/notebook.fixture';
import { concat, once, repeat, sleep, stagger } from '../../core/generators/generators.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { NodeFactory } from '../../core/model/node.ts';
import type { BackgroundWork, ClientFactory, Workload } from '../../core/model/target.ts';
import type { Json, JsonObject, NodeId } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { parseHistory } from '../../histories/history-file.ts';
import { quiet, run } from '../run.fixture.ts';
import { servingVerdicts } from '../vacuity/vacuity.ts';

interface Behaviour {
  /** Whether a node answers. `age` is the time since its restart, and undefined before it. */
  answers?(node: NodeId, action: Json, age: number | undefined): boolean;
  /** Whether a node sets its timer again after a restart. */
  readonly ticksAgain?: boolean;
  readonly backgroundWork?: readonly BackgroundWork[];
  readonly leastSuccess?: number;
}

const adds: Workload = {
  name: 'adds',
  about: '',
  generator: ({ rate }) =>
    stagger(
      rate,
      repeat(({ random }) => ({ action: random.pick(['read', 'add']), input: 0 })),
    ),
  checkers: () => [],
};

/** n2 is down when the load ends, so the history cannot show whether it recovered. */
function restartN2({ answers = () => true, ticksAgain = true, backgroundWork = [], leastSuccess = 0.05 }: Behaviour) {
  const started = new Set<NodeId>();
  const node: NodeFactory = ({ self, clock, timers, metrics }) => {
    const restartedAt = started.has(self) ? clock.monotonic() : undefined;
    started.add(self);
    const tick = (): void => {
      metrics.add('ticks');
      if (ticksAgain || restartedAt === undefined) timers.set('tick', milliseconds(400), tick);
    };
    return {
      start: tick,
      onMessage() {},
      inspect: () => ({}),
      onRequest(body, reply) {
        const age = restartedAt === undefined ? undefined : clock.monotonic() - restartedAt;
        if (answers(self, (body as { readonly verb: string }).verb, age)) reply(null);
      },
    };
  };
  const faults = [{ nemesis: 'kill', options: { target: 'n2' }, first: milliseconds(800), lasts: seconds(1) }];
  return run({
    target: { ...notebook, node, backgroundWork },
    scenario: { ...quiet, faults, rate: 50, concurrency: 5, observeEvery: milliseconds(250), leastSuccess },
    registries: { workloads: { adds }, nemeses },
    stalls: false,
  });
}

const noAddsAfterRestart: Behaviour = { answers: (_, action, age) => action === 'read' || age === undefined };

describe('after the last heal', () => {
  test('one action that no longer works on one node is a failure, in the stored history too', async () => {
    const { verdicts, lines } = await restartN2(noAddsAfterRestart);
    expect(verdicts.flatMap(({ anomalies }) => anomalies)).toMatchObject([
      {
        name: 'no-recovery',
        because: expect.stringMatching(/^No recovery: `add` no longer succeeds on n2 \(timeout\)/),
      },
    ]);
    const { history } = parseHistory(`${lines.join('\n')}\n`, 'history');
    expect(servingVerdicts(history, false)).toEqual(verdicts);
    const inRealTime = { ...history, header: { ...history.header, world: 'process' as const } };
    expect(servingVerdicts(inRealTime, false)).toMatchObject([{ valid: 'unknown' }]);
  });

  test('a slow recovery passes, and the check leaves no trace in the history or the hash', async () => {
    const slow: Behaviour = { answers: (_, __, age) => age === undefined || age > seconds(12) };
    const [checked, unchecked] = [await restartN2(slow), await restartN2({ ...slow, leastSuccess: 0 })];
    expect(checked).toMatchObject({ valid: 'valid', hash: unchecked.hash, lines: unchecked.lines });
  });

  test('an action that only one node served may move to another node', async () => {
    let leader = 'n2';
    const answers: Behaviour['answers'] = (node, action, age) => {
      if (age !== undefined) leader = 'n3';
      return action === 'read' || node === leader;
    };
    expect((await restartN2({ answers })).valid).toBe('valid');
  });

  test('background work must resume on each node, or on one if it may move', async () => {
    const ticking: BackgroundWork = { name: 'ticking', progress: ({ metrics }) => metrics.ticks };
    const { verdicts } = await restartN2({ ticksAgain: false, backgroundWork: [ticking] });
    expect(verdicts[0]?.summary).toContain('No recovery: ticking did not resume on n2.');
    expect((await restartN2({ backgroundWork: [ticking] })).valid).toBe('valid');
    expect((await restartN2({ ticksAgain: false, backgroundWork: [{ ...ticking, anyNode: true }] })).valid).toBe(
      'valid',
    );
  });
});

test.each([
  { hangsFor: Number.POSITIVE_INFINITY, expected: 'No recovery: `add` of the key `k0` no longer succeeds on any node' },
  { hangsFor: seconds(5), expected: undefined },
])('one key that hangs for $hangsFor ns while the others work', async ({ hangsFor, expected }) => {
  const keyed = repeat(({ random }) => {
    const input = random.int(0, 3);
    return { action: 'add', key: `k${input}`, input };
  });
  const node: NodeFactory = ({ clock }) => {
    const startedAt = clock.monotonic();
    return {
      start() {},
      onMessage() {},
      inspect: () => ({}),
      onRequest(body, reply) {
        const hangingFor = clock.monotonic() - startedAt - milliseconds(400);
        if ((body as { readonly value: number }).value !== 0 || hangingFor < 0 || hangingFor > hangsFor) reply(null);
      },
    };
  };
  const faults = [{ nemesis: 'pause', first: milliseconds(300), lasts: milliseconds(100) }];
  const { verdicts } = await run({
    target: { ...notebook, node },
    scenario: { ...quiet, faults, rate: 50, concurrency: 5 },
    registries: { workloads: { adds: { ...adds, generator: ({ rate }) => stagger(rate, keyed) } }, nemeses },
    stalls: false,
  });
  const found = verdicts.flatMap(({ anomalies }) => anomalies.map(({ because }) => because));
  expect(found).toEqual(expected === undefined ? [] : [expect.stringContaining(expected)]);
});

test.each([
  { rejectsFor: Number.POSITIVE_INFINITY, routedBy: 'to', expected: '`add` with `to: d0` no longer succeeds' },
  { rejectsFor: seconds(5), routedBy: 'to', expected: undefined },
  { rejectsFor: Number.POSITIVE_INFINITY, routedBy: undefined, expected: undefined },
])('one backend rejects for $rejectsFor ns, with routedBy $routedBy', async ({ rejectsFor, routedBy, expected }) => {
  const routed = repeat(({ random }) => ({ action: 'add', input: { to: `d${random.int(0, 2)}` } }));
  const client: ClientFactory = (connection) => ({
    invoke({ input }, done) {
      const rejectingFor = connection.now() - milliseconds(400);
      const isRejected = (input as JsonObject).to === 'd0' && rejectingFor >= 0 && rejectingFor <= rejectsFor;
      connection.after(milliseconds(1), () =>
        done(isRejected ? { type: 'fail', error: 'pool is full' } : { type: 'ok', output: null }),
      );
    },
    close() {},
  });
  const workload: Workload = { ...adds, ...defined({ routedBy }), generator: ({ rate }) => stagger(rate, routed) };
  const faults = [{ nemesis: 'pause', first: milliseconds(300), lasts: milliseconds(100) }];
  const { verdicts } = await run({
    target: { ...notebook, clients: { adds: client } },
    scenario: { ...quiet, faults, rate: 50, concurrency: 5 },
    registries: { workloads: { adds: workload }, nemeses },
    stalls: false,
  });
  const found = verdicts.flatMap(({ anomalies }) => anomalies.map(({ because }) => because));
  expect(found).toEqual(expected === undefined ? [] : [expect.stringContaining(expected)]);
});

test('one request after the heal is too little to show that work has stopped', async () => {
  const node: NodeFactory = ({ metrics }) => ({
    start() {},
    onMessage() {},
    inspect: () => ({}),
    onRequest(_, reply) {
      metrics.add('served');
      reply(null);
    },
  });
  const add = once({ action: 'add', input: 0 });
  const backgroundWork: BackgroundWork[] = [{ name: 'serving', progress: ({ metrics }) => metrics.served }];
  const faults = [{ nemesis: 'pause', first: milliseconds(300), lasts: milliseconds(100) }];
  const { anomalies } = await run({
    target: { ...notebook, node, backgroundWork },
    scenario: { ...quiet, faults, concurrency: 1, observeEvery: milliseconds(250) },
    registries: {
      workloads: { adds: { ...adds, generator: () => concat(sleep('100ms'), add, sleep('14s'), add) } },
      nemeses,
    },
    stalls: false,
  });
  expect(anomalies).toEqual([]);
});

test('a `routedBy` that names no field of the input is refused', async () => {
  const registries = { workloads: { adds: { ...adds, routedBy: 'region' } }, nemeses };
  await expect(run({ scenario: { ...quiet, rate: 200 }, registries })).rejects.toThrow(
    "`routedBy: 'region'`, but no operation's input",
  );
});
