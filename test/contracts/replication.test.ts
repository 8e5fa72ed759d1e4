import { afterEach, describe, expect, it, vi } from 'vitest';
import { type ReplicationOptions, replication } from '../../api/index.ts';
import { adapter, client } from '../../bench/contracts/adapters/replication.ts';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { serve } from '../../bench/contracts/serve.ts';
import { fault, historyOf, info, names, ok } from '../../checkers/lib/history.fixture.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { Json, JsonObject } from '../../harness/core/model/types.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { replication as reference } from '../../targets/mechanisms/replication/patterns.ts';
import { replicationNode } from '../../targets/mechanisms/replication/replication.ts';
import { othersServe } from '../../workloads/contracts/replication/model.ts';
import type { Promises } from '../../workloads/contracts/replication/options.ts';
import { catchUp } from '../../workloads/contracts/replication/rules/catch-up.ts';
import { lostWrites } from '../../workloads/contracts/replication/rules/losses.ts';

const members = ['n1', 'n2', 'n3'];
const promising = (maxLoss: Promises['maxLoss']): Promises => ({ catchUpWithin: seconds(1), maxLoss });
const write = (value: number, at: number) => ok('write', value, null, at, at + 1, { key: 'k', node: 'n1' });
const answer = (action: string, node: string, value: Json, at: number) =>
  ok(action, null, value, at, at + 1, { key: 'k', node });

describe('a failover that loses the writes of 2 s', () => {
  const check = (maxLoss: Promises['maxLoss'], readAt = 9000, copies: readonly string[] = []) =>
    lostWrites(promising(maxLoss), members).check(
      historyOf({
        faults: [fault('partition', ['n1'], 500, 5000)],
        operations: [
          answer('isPrimary', 'n1', true, 0),
          write(1, 400),
          ...copies.map((node) => answer('readCopy', node, 1, 450)),
          write(2, 2400),
          answer('isPrimary', 'n2', true, 4000),
          answer('read', 'n2', null, readAt),
        ],
      }),
    ).valid;

  it('fails only a stronger promise', () => {
    expect([check(0), check(seconds(1))]).toEqual(['invalid', 'invalid']);
    expect([check(seconds(3)), check('unbounded')]).toEqual(['valid', 'valid']);
  });

  it('is inconclusive while the new primary may still catch up', () => {
    expect(check(0, 5500)).toBe('unknown');
  });

  it('may never lose what every member had', () => {
    expect([check('unbounded', 9000, members), check('unbounded', 9000, ['n1', 'n3'])]).toEqual(['invalid', 'valid']);
  });
});

it.each([
  [2500, 'valid'],
  [4000, 'unknown'],
  [6000, 'invalid'],
])('a replica that still differs at %i ms, after a partition of 2 s, is %s', (at, expected) => {
  const operations = [
    write(1, 10),
    answer('read', 'n1', 1, 20),
    answer('readCopy', 'n2', null, at),
    answer('read', 'n1', 1, at + 5),
  ];
  const verdict = catchUp(promising(0)).check(historyOf({ operations, faults: [fault('partition', ['n2'], 0, 2000)] }));
  expect([verdict.valid, names(verdict)]).toEqual([expected, expected === 'invalid' ? ['not-converged'] : []]);
});

it.each([
  [3, []],
  [10, ['spread-failure']],
])('another shard that refuses %i writes in a row, five a second, shows %j', (length, expected) => {
  const operations = Array.from({ length }, (_, at) =>
    info('writeElsewhere', at, 200 * at, 200 * at + 1, { key: 'k' }),
  );
  const { check } = othersServe({ ...promising(0), othersServeWithin: seconds(1) });
  expect(names(check(historyOf({ operations, faults: [fault('kill', ['n1'], 0, 3000)] })))).toEqual(expected);
});

it('a success that was held up counts towards the wait before it', () => {
  const timedOut = info('writeElsewhere', 1, 0, 2000, { key: 'k' });
  const operations = [
    timedOut,
    { ...info('writeElsewhere', 2, 2000, 3900, { key: 'k' }), completion: { type: 'ok', output: null } as const },
  ];
  const { check } = othersServe({ ...promising(0), othersServeWithin: seconds(3) });
  expect(names(check(historyOf({ operations, faults: [fault('kill', ['n1'], 0, 4000)] })))).toEqual(['spread-failure']);
});

/** The gateway asks every member, and passes on the first success of one that considers itself the primary. */
const withGateway: NodeFactory = (environment, settings) => {
  const { self, network } = environment;
  const replies: (((body: Json) => void) | undefined)[] = [];
  if (self === 'gateway') {
    return {
      start() {},
      inspect: () => ({}),
      onRequest(body, reply) {
        const id = replies.push(reply) - 1;
        for (const member of members) network.send(member, { id, body });
      },
      onMessage(_, message) {
        const { id, body } = message as { id: number; body: JsonObject };
        if (body.ok) replies.splice(id, 1, undefined)[0]?.(body);
      },
    };
  }
  const node = replicationNode({ ...environment, nodes: members }, settings);
  return {
    ...node,
    onMessage(from, message) {
      const { id, body } = message as { id: number; body: Json };
      if (from !== 'gateway') node.onMessage(from, message);
      else if (Object(node.inspect()).role === 'primary')
        node.onRequest(body, (result) => network.send(from, { id, body: result }));
    },
  };
};

it('clients keep writing during a failover, so that its outage shows', async () => {
  const target = serve(reference, adapter, adapter.service(reference.reference, false));
  const tests = target.patterns.flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test })));
  const named = itemAt(
    tests.filter(({ test }) => test.name === 'primary-dies'),
    0,
  );
  const config = { ...runConfigOf(named, 'sim', {}), settings: reference.reference, seed: 1 };
  const { faults, operations } = (await runOnce({ ...config, registries: combine([target]) })).history;
  const killedAt = faults.find(({ nemesis }) => nemesis === 'kill')?.from ?? Number.NaN;
  const writes = operations.filter(({ action, calledAt }) => action === 'write' && calledAt > killedAt);
  expect(writes.findIndex(({ completion }) => completion.type === 'ok')).toBeGreaterThan(2);
});

describe('behind a gateway', () => {
  afterEach(() => void vi.restoreAllMocks());
  const roles = () => ({ ...reference.roles(3), gateway: 'gateway' });
  const target: Target = { ...reference, roles, clientRole: 'gateway', node: withGateway };

  async function run(scenario: string, isAsynchronous: boolean, options: Partial<ReplicationOptions> = {}) {
    const promises = { catchUpWithin: '1s', failoverWithin: '3s', maxLoss: 'none', members, ...options } as const;
    vi.spyOn(adapter, 'service').mockReturnValue({ implements: replication({ client, ...promises }) });
    const flaw = flawsOf(reference).find((one) => one.flaw.name === 'asynchronous')?.flaw;
    return (await detect(target, { seed: 1, scenario, isBuggy: isAsynchronous, ...(flaw && { flaw }) }))[0];
  }

  it('fails an asynchronous primary, unless its loss is within the promise', async () => {
    expect(await run('primary-dies', false)).toMatchObject({ outcome: 'passed', because: '' });
    expect(await run('primary-dies', true)).toMatchObject({ outcome: 'failed', namesPattern: true });
    expect(await run('primary-isolated', true, { maxLoss: '1s', fenced: true })).toMatchObject({
      outcome: 'passed',
      because: '',
    });
  });

  it('fails a failover that takes longer than promised', async () => {
    expect((await run('primary-dies', false, { failoverWithin: '1ms' }))?.because).toMatch(/^Slow failover/);
  });

  it('refuses a promise that it cannot check', async () => {
    await expect(run('primary-dies', false, { maxStaleness: 'none' })).rejects.toThrow(/`maxStaleness`.*`readCopy`/);
    await expect(run('primary-dies', false, { othersServeWithin: '1s' })).rejects.toThrow(/`writeElsewhere`/);
  });
});
