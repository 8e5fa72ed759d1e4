/** The rounds of `generated`, on the Raft reference as seen from outside. Its client has the planted bugs. */

import { beforeAll, describe, expect, it } from 'vitest';
import { type ContractCall, consensus } from '../../api/index.ts';
import { adapter, client } from '../../bench/contracts/adapters/consensus.ts';
import { serve } from '../../bench/contracts/serve.ts';
import { episodesOf } from '../../harness/core/measure/episodes.ts';
import { goalsIn } from '../../harness/core/measure/situation.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { measuresOf, untestedOf } from '../../harness/core/model/verdict.ts';
import { searchCoverageOf } from '../../harness/core/search/coverage.ts';
import { type Ending, type Role, type Round, stepNote, type Trigger } from '../../harness/core/search/round.ts';
import { type FullRunResult, runOnce } from '../../harness/run/run.ts';
import { type Overrides, runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import type { FailurePattern } from '../../targets/catalogue/flaws.ts';
import { type Test, testsOf } from '../../targets/catalogue/tests.ts';
import { consensus as reference } from '../../targets/mechanisms/consensus/patterns.ts';
import { faultsOf, isActive } from '../../workloads/contracts/parts/rows/timeline.ts';
import type { Move } from '../../workloads/search/moves.ts';
import { lacksOf } from '../testing/witnesses.ts';

function run(overrides: Overrides, functions = {}, sink = (_line: string) => {}, hooks = {}) {
  const contract = consensus({
    electionTimeout: '600ms',
    survives: 'kill',
    failoverWithin: '20s',
    client: { read: client.read, write: client.write, ...functions },
    hooks: { maintain: async () => {}, ...hooks },
  });
  const target = serve(reference, adapter, { ...adapter.service(reference.reference, false), implements: contract });
  const pattern = target.patterns.find(({ id }) => id.endsWith('/generated')) as FailurePattern;
  const config = runConfigOf({ target, pattern, test: testsOf(pattern)[0] as Test }, 'sim', overrides);
  return runOnce({ ...config, settings: reference.reference, sink, seed: 1, registries: combine([target]) });
}

const roundOf = (ending: Ending, ...steps: [Trigger, Role, Move][]): Round => ({
  kind: 'written steps',
  stream: 1,
  rate: 0,
  steps: steps.map(([trigger, role, move], stream) => ({ stream, trigger, delayMs: 0, role, move })),
  ending,
});
const play = (round: Round, functions = {}, hooks = {}) =>
  run({ isTrial: true, rounds: [round] }, functions, undefined, hooks);
const sentencesOf = ({ history }: FullRunResult) =>
  history.events.filter(({ name }) => name === stepNote).map(({ data }) => Object(data).text);
const swap: Move = { do: 'leave', by: 'partition', othersReturn: true };
const served: Trigger = { on: 'acknowledgement' };

describe('written steps', () => {
  it('cut off each new leader, without a request in between', async () => {
    const result = await play(roundOf('read', [{ on: 'leader' }, 'leader', swap], [{ on: 'leader' }, 'leader', swap]));
    const [first, second] = faultsOf(result.history);
    expect(sentencesOf(result)[1]).toBe(
      `As soon as ${second?.nodes} leads, the leader ${second?.nodes} is cut off, and ${first?.nodes} returns.`,
    );
    expect(
      result.history.operations.filter(({ calledAt }) => first && calledAt > first.from && calledAt < first.until),
    ).toEqual([]);
    expect(result.valid).toBe('valid');
  });

  it('do not count a delay from the election of a node that was leading already', async () => {
    const round = roundOf('read', [served, 'follower', swap], [{ on: 'leader' }, 'leader', swap]);
    const result = await play({ ...round, steps: round.steps.map((step) => ({ ...step, delayMs: 15 })) });
    expect(sentencesOf(result)[1]).toMatch(/^After [\d.]+ ms, the leader/);
  });

  it('inject a fault at the instant of an acknowledgement', async () => {
    const { history } = await play(roundOf('read', [served, 'leader', swap]));
    const acknowledgements = history.operations.filter(
      ({ action, completion }) => action === 'write' && completion.type === 'ok',
    );
    expect(acknowledgements.map(({ returnedAt }) => returnedAt)).toContain(history.faults[0]?.from);
  });

  it('restart all nodes but the leader, and only by a crash that is promised', async () => {
    const { history } = await play(roundOf('read', [served, 'leader', { do: 'restart-without', by: 'power' }]));
    const crashes = faultsOf(history);
    expect(crashes.map(({ nemesis }) => nemesis)).toEqual(['kill', 'kill', 'kill']);
    const write = history.operations.find(
      ({ calledAt, completion }) => calledAt > (crashes[0]?.from ?? 0) && completion.type === 'ok',
    );
    expect(crashes.filter((crash) => isActive(crash, write?.calledAt ?? 0))).toHaveLength(1);
  });

  it('stop each node once in a rolling restart', async () => {
    const turn: [Trigger, Role, Move] = [served, 'follower', { do: 'roll' }];
    const { history, valid } = await play(roundOf('read', turn, turn, turn, turn));
    const stopped = history.events.filter(({ kind }) => kind === 'stopped').map(({ node }) => node);
    expect([stopped.toSorted(), valid]).toEqual([['n1', 'n2', 'n3'], 'valid']);
  });

  it('take no outage from disks that hang, and find the group serving when they go on', async () => {
    const hang: [Trigger, Role, Move] = [{ on: 'time' }, 'follower', { do: 'hang-disk' }];
    const { history, valid } = await play(roundOf('read', hang, hang, [served, 'all', { do: 'return' }]));
    const [, second] = faultsOf(history);
    const writes = history.operations.filter(
      ({ action, completion }) => action === 'write' && completion.type === 'ok',
    );
    expect(second && second.until - second.from).toBeGreaterThan(seconds(0.5));
    expect(writes.filter(({ returnedAt = 0 }) => second && isActive(second, returnedAt))).toEqual([]);
    expect(valid).toBe('valid');
  });

  it('let a disk go on when its node has crashed, so that the node can start', async () => {
    const restart: Move = { do: 'restart', by: 'kill' };
    const { history, valid } = await play(
      roundOf('read', [served, 'leader', { do: 'hang-disk' }], [served, 'all', restart]),
    );
    const [hang] = faultsOf(history);
    const start = history.events.findLast(({ kind, node }) => kind === 'started' && node === hang?.nodes[0]);
    expect(hang?.until).toBeLessThanOrEqual(start?.at ?? 0);
    expect(valid).toBe('valid');
  });

  it('send a flood to the nodes that are present, and wait for it', async () => {
    const flood: Move = { do: 'flood', count: 500 };
    const { history, valid } = await play(roundOf('read', [served, 'leader', swap], [served, 'leader', flood]));
    const [absence] = faultsOf(history);
    const writes = history.operations.filter(({ action, key }) => action === 'write' && key?.startsWith('flood'));
    expect(writes.filter(({ completion }) => completion.type === 'ok').length).toBeGreaterThanOrEqual(500);
    expect(writes.every((one) => absence && isActive(absence, one.calledAt) && one.node !== absence.nodes[0])).toBe(
      true,
    );
    expect(valid).toBe('valid');
  });

  it('make the move although the trigger does not come, and count that', async () => {
    const { history } = await play(roundOf('read', [{ on: 'message', nth: 1_000_000 }, 'any', swap]));
    expect(searchCoverageOf(history)?.counts).toMatchObject({
      triggers: { missed: 1 },
      moves: { leave: 1 },
    });
  });

  it('say whether they have measured a promised time', async () => {
    const goal = 'the promise `failoverWithin` was never measured';
    const overlapping = await play(roundOf('read', [served, 'leader', swap]));
    const leaderLost = roundOf(
      'read',
      [{ on: 'time' }, 'any', { do: 'fault', kind: 'kill', choice: 0 }],
      [{ on: 'time' }, 'all', { do: 'return' }],
    );
    const single = await play({
      ...leaderLost,
      rate: 100,
      steps: leaderLost.steps.map((step) => ({ ...step, delayMs: 2000 })),
    });
    expect(
      [overlapping, single].map(({ verdicts }) => goalsIn(verdicts).find(({ lack }) => lack === goal)?.seen),
    ).toEqual([0, 1]);
  });

  it('make each node lead without a hook for that', async () => {
    const { history } = await play(roundOf('each-leads'));
    expect(new Set(history.observations.filter(({ leads }) => leads).map(({ node }) => node)).size).toBe(3);
  });

  it('take no outage from a removal without an answer', async () => {
    const refuse = () => Promise.reject(new Error('no answer'));
    const result = await play(
      roundOf('read', [served, 'leader', { do: 'change-members' }]),
      {},
      { leave: refuse, join: refuse },
    );
    expect(sentencesOf(result)).toContainEqual(expect.stringContaining('is cut off until the others acknowledge'));
    expect(result.anomalies).toEqual([]);
  });
});

describe('a run of the default length', () => {
  let result: FullRunResult;
  beforeAll(async () => {
    result = await run({});
  });

  it('passes, has each kind of round, and says so', () => {
    expect([result.valid, untestedOf(result.verdicts)]).toEqual(['valid', []]);
    for (const part of [
      'of single faults',
      'of mixed faults',
      'of overlapping outages',
      'of delayed messages',
      'leader changes',
    ]) {
      expect(measuresOf(result.verdicts).join()).toMatch(new RegExp(`[1-9]\\d* ${part}`));
    }
  });

  it('is the same when it is played from its stored rounds', async () => {
    const rounds = episodesOf(result.history).flatMap(({ round }) => round ?? []);
    expect((await run({ rounds: JSON.parse(JSON.stringify(rounds)) })).history).toEqual(result.history);
  });

  it('reads the key of each write whose outcome is unknown', () => {
    const { operations } = result.history;
    const lastReads = new Map(
      operations
        .filter(({ action, completion }) => action === 'read' && completion.type === 'ok')
        .map(({ key, index }) => [key, index]),
    );
    const unknown = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'info');
    expect(unknown.length).toBeGreaterThan(20);
    expect(unknown.filter(({ key, index }) => (lastReads.get(key) ?? 0) < index)).toEqual([]);
  });

  it('repeats one of its rounds, and says how often', async () => {
    const repeated = await run({ episode: 2, duration: seconds(10) });
    const rounds = episodesOf(repeated.history).map(({ round }) => round);
    expect(rounds.slice(0, 2)).toEqual(Array(2).fill(episodesOf(result.history)[1]?.round));
    expect(untestedOf(repeated.verdicts)).toEqual([
      expect.stringContaining(`round 2 was played ${rounds.length} times`),
    ]);
  });
});

it('lacks a witness if a hook never succeeds', async () => {
  const result = await run({ duration: seconds(20) }, {}, undefined, {
    maintain: () => Promise.reject(new Error('not found')),
  });
  expect(lacksOf(result)).toContain('the hook `maintain` never succeeded');
});

it('lacks a witness if a hook is never called', async () => {
  const result = await play(roundOf('read'), {}, { maintain: { wipe: async () => {} } });
  expect(lacksOf(result)).toContain('the hook `maintain.wipe` never succeeded');
});

it('is partial if --duration is too short for each kind of round', async () => {
  const { valid, verdicts } = await run({ duration: seconds(1) });
  expect(valid).toBe('valid');
  expect(untestedOf(verdicts)).toContain('no round of overlapping outages (search for longer)');
});

it('stops a long run after the round with its first violation, and tells its steps', async () => {
  let hasDripped = false;
  const write = async (call: ContractCall<number>) => (hasDripped && call.input % 5 === 0) || client.write(call);
  const { verdicts, history } = await run({ duration: seconds(3600) }, { write }, (line) => {
    hasDripped ||= line.includes('"nemesis":"drip"');
  });
  const [anomaly] = verdicts.flatMap(({ anomalies }) => anomalies);
  expect(episodesOf(history).at(-1)).toMatchObject({ kind: 'delayed messages', number: anomaly?.episode });
  expect(anomaly?.reproduction?.join('\n')).toMatch(/messages to .*n\d are held/);
});

it('sends few requests to a group that is slow to recover, and still reaches a verdict', async () => {
  let [now, downAt, refused] = [0, Number.POSITIVE_INFINITY, 0];
  const slowToRecover =
    <Call, Result>(operation: (call: Call) => Promise<Result>) =>
    async (call: Call) => {
      if (now < downAt || now > downAt + seconds(40)) return operation(call);
      if (now > downAt + seconds(25)) refused++;
      throw new Error('recovering');
    };
  const functions = { read: slowToRecover(client.read), write: slowToRecover(client.write) };
  const { valid } = await run({ duration: seconds(6) }, functions, (text) => {
    const line = JSON.parse(text);
    now = line.at ?? now;
    if (line.t === 'heal') downAt = Math.min(downAt, now);
  });
  expect(valid).toBe('valid');
  expect(refused).toBeGreaterThan(0);
  expect(refused).toBeLessThan(300);
});

describe('`cas` and `delete`', () => {
  function storeWith(bug: string) {
    const values = new Map<string, number>();
    return {
      read: async ({ key }: ContractCall) => values.get(key),
      write: async ({ key, input }: ContractCall<number>) => values.set(key, input),
      delete: async ({ key }: ContractCall) => void (bug === 'delete' || values.delete(key)),
      async cas({ key, input: [expected, value] }: ContractCall<readonly [number, number]>) {
        const matches = bug === 'cas' || values.get(key) === expected;
        if (matches) values.set(key, value);
        return matches;
      },
    };
  }

  it.each([
    ['none', 'valid'],
    ['cas', 'invalid'],
    ['delete', 'invalid'],
  ])('with a bug in %s, the run is %s', async (bug, validity) => {
    expect((await run({ duration: seconds(3) }, storeWith(bug))).valid).toBe(validity);
  });

  it('refuses a `cas` that does not say whether it stored the value', async () => {
    await expect(run({}, { ...storeWith('none'), cas: async () => ({}) })).rejects.toThrow('`cas` returned {}');
  });

  it('is partial if no read ever reaches a node', async () => {
    const store = storeWith('none');
    const read = (call: ContractCall) => (call.node === 'n2' ? Promise.reject(new Error('refused')) : store.read(call));
    expect(untestedOf((await run({ duration: seconds(1) }, { ...store, read })).verdicts)).toContain(
      'no read reached n2',
    );
  });

  it('reads at a node as soon as it returns, if followers serve reads', async () => {
    const round = roundOf('read', [served, 'any', swap], [served, 'all', { do: 'return' }], [served, 'any', swap]);
    const steps = round.steps.map((step) => ({ ...step, delayMs: 100 }));
    const { history } = await play({ ...round, steps }, storeWith('none'));
    const [first, second] = faultsOf(history);
    const reads = history.operations.filter(
      ({ action, calledAt }) =>
        action === 'read' && calledAt >= Number(first?.until) && calledAt < Number(second?.from),
    );
    expect(reads.map(({ node }) => node)).toEqual(first?.nodes);
  });

  it('fails a node that has stopped serving reads for good', async () => {
    const store = storeWith('none');
    const read = (call: ContractCall) =>
      call.node === 'n2' && call.key !== 'first' ? Promise.reject(new Error('stuck')) : store.read(call);
    const round = roundOf('read', [served, 'any', swap]);
    expect((await play(round, { ...store, read })).anomalies).toEqual(['no-recovery']);
  });

  it('fails a node whose version of one key differs, which only the audit reads', async () => {
    const store = storeWith('none');
    async function read(call: ContractCall) {
      const value = await store.read(call);
      return { value: value ?? null, version: call.key === 's1' && call.node === 'n2' ? 0 : 1 };
    }
    expect((await play(roundOf('read', [served, 'any', swap]), { ...store, read })).anomalies).toEqual([
      'diverged-replicas',
    ]);
  });
});
