import { describe, expect, test } from 'vitest';
import { openLoop, repeat } from '../core/generators/generators.ts';
import { milliseconds, promisedClient, seconds } from '../core/model/define.ts';
import type { Client, Connection } from '../core/model/target.ts';
import type { History, Nanos, Operation } from '../core/model/types.ts';
import { messageOf } from '../core/util/errors.ts';
import { nemeses, notebook, scenario, workloads } from './notebook.fixture.ts';
import { answering, quiet, run, withClient } from './run.fixture.ts';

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

  test('the load ends with the main phase, at about the rate that was asked for', async () => {
    const { history } = await run({ scenario: { ...quiet, duration: seconds(10) } });
    const main = history.operations.filter(({ phase }) => phase === 'main');
    expect(main.every(({ calledAt }) => calledAt < seconds(10))).toBe(true);
    expect(main.length).toBeGreaterThan(1800);
    expect(main.length).toBeLessThan(2200);
  });

  describe('that come whether or not earlier ones have returned', () => {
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

    test('keep their rate: clients are added as the load needs them', async () => {
      const { history, doubts } = await openly(300, milliseconds(400));
      expect(load(history).length).toBeGreaterThan(250);
      expect(load(history).every(({ dueAt }) => dueAt === undefined)).toBe(true);
      expect(new Set(load(history).map(({ process }) => process)).size).toBeGreaterThan(80);
      expect(doubts).toEqual([]);
    });

    test('are recorded with the time at which they were due where there can be no more clients, and the run is doubted', async () => {
      const { history, doubts, valid } = await openly(4000, milliseconds(500));
      const late = load(history).filter(({ dueAt }) => dueAt !== undefined);
      expect(late.length).toBeGreaterThan(500);
      expect(late.every(({ dueAt = 0, calledAt }) => dueAt < calledAt)).toBe(true);
      expect(doubts[0]).toMatch(
        /^\d+ operations waited for a client, up to \d+ ms: 1000 were waiting for answers already$/,
      );
      expect(valid).toBe('unknown');
    });
  });

  test('after an info the process is retired and its thread goes on as another, with a client of its own', async () => {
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

  test('an operation that never comes back is open in the history, and its thread still reads at the end', async () => {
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

  test('an operation that comes back after its thread was taken away is still recorded', async () => {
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
    [
      'throws when it hears an answer',
      (connection) => ({ invoke: () => connection.after(1000, () => fail('')), close() {} }),
    ],
    ['is async and rejects', () => ({ invoke: async () => fail('no such driver'), close() {} })],
    ['calls what is no function in a promise', () => promisedClient(async () => (undefined as never as () => never)())],
  ])('a client that %s ends the run with its stack', async (_, open) => {
    const error = await run(withClient(open)).then(
      () => undefined,
      (reason: unknown) => reason,
    );
    expect(messageOf(error)).toMatch(/^The client threw at `add`: \w*Error: .*\n\s+at /s);
  });

  test.each([undefined, null, 'yes', {}, { type: 'ok' }, { type: 'done', output: 1 }, { type: 'info' }])(
    'a client that completes an operation with %j ends the run, and is told what to give',
    async (garbage) => {
      const error = await run(withClient(answering(() => (garbage ?? null) as never))).catch(
        (reason: unknown) => reason,
      );
      expect(messageOf(error)).toMatch(
        /^The client completed `add` with `.*`, which is no completion\. Complete it with /,
      );
    },
  );

  test('a client that returns its answer instead of telling it is told of `done`', async () => {
    const returning = withClient(() => ({ invoke: async () => ({ type: 'ok', output: 1 }) as never, close() {} }));
    await expect(run(returning)).rejects.toThrow('The client returned what `add` came to, and nobody hears that.');
  });

  test('a client that is no function is refused before anything runs', async () => {
    await expect(run(withClient({} as never))).rejects.toThrow(
      'The client of `notebook` for the workload `adds` is no function but object.',
    );
  });

  test('what a client of promises is told by its library is an info: nobody knows', async () => {
    const failing = new TypeError('fetch failed', { cause: new Error('ECONNRESET') });
    const { history } = await run(withClient(() => promisedClient(() => Promise.reject(failing))));
    expect(history.operations[0]?.completion).toEqual({ type: 'info', error: 'TypeError: fetch failed' });
  });

  test('a client that completes twice is a bug, and is told', async () => {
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
