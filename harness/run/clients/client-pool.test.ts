import { describe, expect, test } from 'vitest';
import { nemeses, notebook, scenario, workloads } from '#targets/catalogue/notebook.fixture';
import { openLoop, repeat } from '../../core/generators/generators.ts';
import { milliseconds, promisedClient, seconds } from '../../core/model/define.ts';
import type { Client, Connection } from '../../core/model/target.ts';
import type { History, Nanos, Operation } from '../../core/model/types.ts';
import { messageWithHint } from '../../core/util/errors.ts';
import { answering, quiet, run, withClient } from '../run.fixture.ts';

describe('operations', () => {
  test('a healthy run is valid, and every node is read at the end', async () => {
    const { valid, history, operations } = await run();
    expect(valid).toBe('valid');
    expect(operations).toBeGreaterThan(150);
    const final = history.operations.filter(({ phase }) => phase === 'final');
    expect(final.map(({ node }) => node).toSorted()).toEqual(['n1', 'n2', 'n3']);
    expect(final.every(({ calledAt }) => calledAt >= seconds(1) + quiet.settle)).toBe(true);
    expect(history.complete).toBe(true);
  });

  test('the load ends with the main phase and keeps about the requested rate', async () => {
    const { history } = await run({ scenario: { ...quiet, duration: seconds(10) } });
    const main = history.operations.filter(({ phase }) => phase === 'main');
    expect(main.every(({ calledAt }) => calledAt < seconds(10))).toBe(true);
    expect(main.length).toBeGreaterThan(1800);
    expect(main.length).toBeLessThan(2200);
  });

  describe('of an open-loop load', () => {
    const reads = repeat(() => ({ action: 'read', input: 0 }));
    const openly = (rate: number, latency: Nanos) => {
      const slow = (connection: Connection): Client => ({
        invoke: (_, done) => connection.after(latency, () => done({ type: 'ok', output: null })),
        close() {},
      });
      return run({
        target: { ...notebook, clients: { idle: slow } },
        scenario: { ...quiet, workload: 'idle' },
        registries: { workloads: { idle: { ...workloads.idle, generator: () => openLoop(rate, reads) } }, nemeses },
      });
    };
    const load = (history: History) => history.operations.filter(({ phase }) => phase === 'main');

    test('keep their rate, because clients are added as needed', async () => {
      const { history, doubts } = await openly(300, milliseconds(400));
      expect(load(history).length).toBeGreaterThan(250);
      expect(load(history).every(({ dueAt }) => dueAt === undefined)).toBe(true);
      expect(new Set(load(history).map(({ process }) => process)).size).toBeGreaterThan(80);
      expect(doubts).toEqual([]);
    });

    test('record their due time at the client limit, and make the run inconclusive', async () => {
      const { history, doubts, valid } = await openly(4000, milliseconds(500));
      const late = load(history).filter(({ dueAt }) => dueAt !== undefined);
      expect(late.length).toBeGreaterThan(500);
      expect(late.every(({ dueAt = 0, calledAt }) => dueAt < calledAt)).toBe(true);
      expect(doubts[0]).toMatch(/operations waited up to .* for a free client: all 1,000 were busy$/);
      expect(valid).toBe('unknown');
    });
  });

  test('after an info, the thread continues as a new process with a new client', async () => {
    const opened: number[] = [];
    const closed: number[] = [];
    const { history } = await run(
      withClient((connection) => {
        opened.push(connection.process);
        const client = answering(({ input }) =>
          (input as number) % 5 === 0 ? { type: 'info', error: 'lost' } : { type: 'ok', output: { numbers: [] } },
        )(connection);
        return { ...client, close: () => closed.push(connection.process) };
      }),
    );
    const { concurrency } = quiet;
    for (const operations of byProcess(history.operations)) {
      expect(operations.slice(0, -1).every(({ completion }) => completion.type !== 'info')).toBe(true);
    }
    const infos = history.operations.filter(({ completion }) => completion.type === 'info');
    expect(infos.length).toBeGreaterThan(10);
    for (const { process, index } of infos) {
      const next = history.operations.find(
        (other) => other.index > index && other.process % concurrency === process % concurrency,
      );
      if (next !== undefined) expect(next.process).toBe(process + concurrency);
    }
    expect(opened.length).toBe(new Set(opened).size);
    expect(closed.toSorted()).toEqual(opened.toSorted());
  });

  test('a process has one operation at a time', async () => {
    const { history } = await run({ scenario: { ...scenario, rate: 2000, duration: seconds(1) } });
    for (const operations of byProcess(history.operations)) {
      operations.slice(1).forEach((operation, index) => {
        const before = operations[index] as Operation;
        expect(operation.calledAt).toBeGreaterThanOrEqual(before.returnedAt ?? Number.POSITIVE_INFINITY);
      });
    }
  });

  test('an operation that never completes stays open, and its thread still does final reads', async () => {
    const { history } = await run(
      withClient(answering(({ action }) => (action === 'add' ? undefined : { type: 'ok', output: { numbers: [] } }))),
    );
    const adds = history.operations.filter(({ action }) => action === 'add');
    expect(adds.length).toBe(quiet.concurrency);
    expect(adds.every(({ returnedAt, completion }) => returnedAt === undefined && completion.type === 'info')).toBe(
      true,
    );
    expect(history.operations.filter(({ action }) => action === 'read').length).toBe(3);
  });

  test('an operation that completes after it was abandoned is still recorded', async () => {
    const { history } = await run(
      withClient((connection) => ({
        invoke({ action }, done) {
          const late = action === 'add' ? seconds(1) + quiet.settle : milliseconds(20);
          connection.after(late, () => done({ type: 'ok', output: { numbers: [] } }));
        },
        close() {},
      })),
    );
    const adds = history.operations.filter(({ action }) => action === 'add');
    expect(adds.length).toBeGreaterThan(1);
    expect(adds.some(({ returnedAt }) => (returnedAt ?? 0) > seconds(1) + quiet.settle)).toBe(true);
  });

  test.each<[string, (connection: Connection) => Client]>([
    ['throws', () => ({ invoke: () => fail('no such driver'), close() {} })],
    ['throws in a callback', (connection) => ({ invoke: () => connection.after(1000, () => fail('')), close() {} })],
    ['is async and rejects', () => ({ invoke: async () => fail('no such driver'), close() {} })],
    ['calls a non-function in a promise', () => promisedClient(async () => (undefined as never as () => never)())],
  ])('a client that %s ends the run with its stack', async (_, open) => {
    const error = await run(withClient(open)).then(
      () => undefined,
      (reason: unknown) => reason,
    );
    expect(messageWithHint(error)).toMatch(/^The client threw during `add`: \w*Error: .*\n\s+at /s);
  });

  test.each([undefined, null, 'yes', {}, { type: 'ok' }, { type: 'done', output: 1 }, { type: 'info' }])(
    'a client that completes an operation with %j aborts the run with a hint',
    async (garbage) => {
      const error = await run(withClient(answering(() => (garbage ?? null) as never))).catch(
        (reason: unknown) => reason,
      );
      expect(messageWithHint(error)).toMatch(
        /^The client completed `add` with `.*`, which is not a valid completion\. Use /,
      );
    },
  );

  test('a client that returns its completion instead of calling `done` aborts the run', async () => {
    const returning = withClient(() => ({ invoke: async () => ({ type: 'ok', output: 1 }) as never, close() {} }));
    await expect(run(returning)).rejects.toThrow('The client returned the completion of `add`');
  });

  test('a client factory that is not a function is rejected before the run', async () => {
    await expect(run(withClient({} as never))).rejects.toThrow(/`notebook`.*`adds`.*function/);
  });

  test('a library error in a promise-based client becomes an info', async () => {
    const failing = new TypeError('fetch failed', { cause: new Error('ECONNRESET') });
    const { history } = await run(withClient(() => promisedClient(() => Promise.reject(failing))));
    expect(history.operations[0]?.completion).toMatchObject({ type: 'info', error: 'TypeError: fetch failed' });
  });

  test('a client that completes an operation twice aborts the run', async () => {
    const twice = withClient((connection) => ({
      invoke(_, done) {
        connection.after(1000, () => {
          done({ type: 'ok', output: null });
          done({ type: 'ok', output: null });
        });
      },
      close() {},
    }));
    await expect(run(twice)).rejects.toThrow(/completed operation \d+ twice/);
  });
});

const fail = (message: string): never => {
  throw new Error(message);
};

function byProcess(operations: readonly Operation[]): Operation[][] {
  const groups = new Map<number, Operation[]>();
  for (const operation of operations)
    groups.set(operation.process, [...(groups.get(operation.process) ?? []), operation]);
  return [...groups.values()];
}
