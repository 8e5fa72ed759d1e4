/** The episodes of `generated`, on the Raft reference as seen from outside. Its client has the planted bugs. */
import { beforeAll, describe, expect, it } from 'vitest';
import { type ContractCall, consensus } from '../../api/index.ts';
import { adapter, client } from '../../bench/contracts/adapters/consensus.ts';
import { serve } from '../../bench/contracts/serve.ts';
import { episodesOf, roundsBefore } from '../../harness/core/measure/episodes.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { FailurePattern } from '../../harness/core/model/target.ts';
import { measuresOf, untestedOf } from '../../harness/core/model/verdict.ts';
import { type Test, testsOf } from '../../harness/core/test/test.ts';
import { type FullRunResult, runOnce } from '../../harness/run/run.ts';
import { type Overrides, runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import { consensus as reference } from '../../targets/mechanisms/consensus/patterns.ts';
import { faultsOf, hooksOf, isActive } from '../../workloads/contracts/parts/rows/timeline.ts';

function run(overrides: Overrides, functions = {}, sink = (_line: string) => {}, maintain = async () => {}) {
  const contract = consensus({
    electionTimeout: '600ms',
    survives: 'kill',
    client: { read: client.read, write: client.write, ...functions },
    hooks: { maintain },
  });
  const target = serve(reference, adapter, { ...adapter.service(reference.reference, false), implements: contract });
  const pattern = target.patterns.find(({ id }) => id.endsWith('/generated')) as FailurePattern;
  const config = runConfigOf({ target, pattern, test: testsOf(pattern)[0] as Test }, 'sim', overrides);
  return runOnce({ ...config, settings: reference.reference, sink, seed: 1, registries: combine([target]) });
}

describe('a run of the default length', () => {
  let result: FullRunResult;
  beforeAll(async () => {
    result = await run({});
  });

  it('passes, has each kind of round, and says so', () => {
    expect([result.valid, untestedOf(result.verdicts)]).toEqual(['valid', []]);
    for (const part of ['of single faults', 'of overlapping outages', 'of delayed messages', 'leader changes']) {
      expect(measuresOf(result.verdicts).join()).toMatch(new RegExp(`[1-9]\\d* ${part}`));
    }
  });

  it('takes a node away while another is away, and calls hooks at a node that is cut off', () => {
    const cuts = faultsOf(result.history).filter(({ options }) => options.side !== undefined);
    const cutOffAt = (at: number) => new Set(cuts.filter((cut) => isActive(cut, at)).flatMap(({ nodes }) => nodes));
    expect(cuts.filter(({ from }) => cutOffAt(from).size === 2).length).toBeGreaterThan(3);
    expect(hooksOf(result.history).some(({ from, options }) => cutOffAt(from).has(String(options.node)))).toBe(true);
  });

  it('says that the leader is cut off too, and when a slow fault was in place', () => {
    const { history } = result;
    const rounds = episodesOf(history).flatMap((episode) => episode.rounds);
    const round = rounds.find(({ data }) => /the leader n\d is cut off until/.test(String(data)));
    const faults = history.faults.map((fault) => ({ ...fault, confirmedAt: fault.from + seconds(7) }));
    const anomaly = { name: 'unavailable', because: '', operations: [], at: (round?.at ?? 0) + seconds(0.1) };
    expect(roundsBefore({ ...history, faults }, anomaly).at(-1)).toMatch(/from .* s \(confirmed only at .* s\) to/);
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

  it('repeats one of its episodes, and says how often', async () => {
    const repeated = await run({ episode: 3, duration: seconds(20) });
    const { kind } = episodesOf(result.history)[2] ?? {};
    expect(episodesOf(repeated.history).map((episode) => episode.kind)).toEqual([kind, kind]);
    expect(untestedOf(repeated.verdicts)).toEqual([expect.stringContaining('episode 3 was played 2 times')]);
  });
});

it('is partial if a hook never succeeds', { tags: 'release' }, async () => {
  const { verdicts } = await run({ duration: seconds(20) }, {}, undefined, () =>
    Promise.reject(new Error('not found')),
  );
  expect(untestedOf(verdicts)).toContain('the hook `maintain` never succeeded');
});

it('is partial if --duration is too short for each kind of round', async () => {
  const { valid, verdicts } = await run({ duration: seconds(6) });
  expect(valid).toBe('valid');
  expect(untestedOf(verdicts)).toContain('no round of overlapping outages (raise --duration)');
});

it('stops a long run after the episode with its first violation, and names the rounds', async () => {
  let hasDripped = false;
  const write = async (call: ContractCall<number>) => (hasDripped && call.input % 50 === 0) || client.write(call);
  const { verdicts, history } = await run({ duration: seconds(3600) }, { write }, (line) => {
    hasDripped ||= line.includes('"nemesis":"drip"');
  });
  const [anomaly] = verdicts.flatMap(({ anomalies }) => anomalies);
  expect(episodesOf(history).at(-1)).toMatchObject({ kind: 'delayed messages', number: anomaly?.episode });
  expect(anomaly?.reproduction?.join('\n')).toMatch(/\(delayed messages\):\n.* s {2}Messages to .*n\d are held/);
});

it('sends few requests to a group that is slow to recover, and still reaches a verdict', {
  tags: 'release',
}, async () => {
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

  it('fails a node whose version of one key differs, which only the audit reads', async () => {
    const store = storeWith('none');
    async function read(call: ContractCall) {
      const value = await store.read(call);
      return { value: value ?? null, version: call.key === 's3' && call.node === 'n2' ? 0 : 1 };
    }
    expect((await run({ duration: seconds(3) }, { ...store, read })).anomalies).toEqual(['diverged-replicas']);
  });
});
