/** The frame of all contracts, on the Raft reference as seen from outside. */
import { expect, it } from 'vitest';
import { type ContractCall, consensus } from '../../api/index.ts';
import { adapter, client } from '../../bench/contracts/adapters/consensus.ts';
import { serve } from '../../bench/contracts/serve.ts';
import { measuresOf } from '../../harness/core/model/verdict.ts';
import { messageWithHint, Refusal } from '../../harness/core/util/errors.ts';
import { runOnce } from '../../harness/run/run.ts';
import { combine } from '../../targets/built-ins.ts';
import { type Test, testsOf } from '../../targets/catalogue/tests.ts';
import { consensus as reference } from '../../targets/mechanisms/consensus/patterns.ts';

function run(name: string, options = {}, switches = {}, sink = (_line: string) => {}, service = {}) {
  const contract = consensus({ electionTimeout: '600ms', survives: 'power-loss', client, ...options });
  const target = serve(reference, adapter, {
    ...adapter.service(reference.reference, false),
    nodes: 3,
    implements: contract,
    ...service,
  });
  const { scenario } = target.patterns.flatMap(testsOf).find((test) => test.name === name) as Test;
  const settings = { ...reference.reference, ...switches };
  return runOnce({ target, scenario, settings, sink, seed: 1, world: 'sim', registries: combine([target]) });
}

it.each([
  ['leader-in-minority', { readIndex: false, checkQuorum: false }, 'stale-read'],
  ['voters-restart', { persistVote: false }, 'split-brain'],
  ['power-loss', { syncBeforeAck: false }, 'stale-read'],
])('%s fails with %j, and passes without', async (scenario, switches, anomaly) => {
  expect((await run(scenario, {}, switches)).anomalies).toContain(anomaly);
  expect((await run(scenario)).valid).toBe('valid');
});

it.each([
  ['follower-rejoins', { preVote: false }, { stableLeader: true }, 'election-storm'],
  ['leader-in-minority', { checkQuorum: false }, { stepDownWithin: '1s' }, 'late-step-down'],
  ['leader-dies', {}, { failoverWithin: '10ms' }, 'slow-failover'],
])('%s only measures %j, unless %j is promised', async (scenario, switches, promise, anomaly) => {
  const { valid, verdicts } = await run(scenario, {}, switches);
  expect([valid, measuresOf(verdicts).join()]).toEqual(['valid', expect.stringContaining('not promised')]);
  expect((await run(scenario, promise, switches)).anomalies).toEqual([anomaly]);
});

it.each([
  ['does nothing', async () => {}, 'did not move the lead'],
  ['throws', () => Promise.reject(new TypeError('no such command')), 'no such command'],
  ['never returns', () => new Promise(() => {}), 'no answer'],
])('is inconclusive if a hook %s', async (_, transfer, reason) => {
  const result = await run('leader-hands-over', { hooks: { transfer } });
  expect([result.valid, result.vacuous]).toEqual(['unknown', expect.stringContaining(reason)]);
});

it.each([
  [async (call: ContractCall) => ({ value: await client.read(call) }), '`read` returned {"value":'],
  [async (call: ContractCall) => (await client.read(call))?.toString(), '`read` returned "'],
  [async () => null, '`read` never returned anything'],
  [() => Promise.reject(new Error('wrong password')), '`read` never succeeded'],
])('refuses a wrong read before any fault: %#', async (read, message) => {
  const lines: string[] = [];
  const pending = run('leader-dies', { client: { ...client, read } }, {}, (line) => lines.push(line));
  await expect(pending).rejects.toThrow(message);
  expect(lines.filter((line) => line.includes('"nemesis"'))).toEqual([]);
});

it('refuses a service without a leader, and names `quorum`', async () => {
  const pending = run('leader-dies', {}, {}, undefined, { leads: () => false });
  await expect(pending).rejects.toBeInstanceOf(Refusal);
  expect(await pending.catch(messageWithHint)).toContain('`quorum`');
});

it('refuses `repairsTornWrites` unless the data survives a power loss', () => {
  expect(() => run('generated', { survives: 'kill', repairsTornWrites: true })).toThrow('`repairsTornWrites`');
});

it('fails a group that takes no write after the loss of its leader', async () => {
  let isStuck = false;
  const write = async (call: ContractCall<number>) => !isStuck && client.write(call);
  const sink = (line: string): void => {
    isStuck ||= line.includes('"nemesis":"kill"');
  };
  const { anomalies } = await run('leader-dies', { client: { ...client, write } }, {}, sink, {
    scenario: { recoverWithin: 5e9 },
  });
  expect(anomalies.toSorted()).toEqual(['no-recovery', 'unavailable']);
});

it('depends only on the seed', async () => {
  expect((await run('candidates-tie')).hash).toBe((await run('candidates-tie')).hash);
});
