/** Covers what the references lack: promised times, a gateway, the hooks, and unmodified programs in the simulator. */
import { expect, it } from 'vitest';
import { type ContractCall, index, type Json, quorum, snapshot } from '../../api/index.ts';
import { defineService } from '../../api/wrappers.ts';
import { problemsIn } from './simulated.ts';

const posting = <Name extends string>(...names: Name[]) =>
  Object.fromEntries(
    names.map((name) => [name, ({ post, key, input }: ContractCall<Json>) => post(`/${name}`, { key, input })]),
  ) as Record<Name, (call: ContractCall<Json>) => Promise<never>>;

const storageNodes = ['a', 'b', 'c'];
const contracts = {
  bank: snapshot({
    survives: 'power-loss',
    loses: '1s',
    client: posting('transfer', 'read'),
    hooks: posting('snapshot'),
  }),
  table: index({
    survives: 'kill',
    lag: '1s',
    client: posting('write', 'delete', 'read', 'find'),
    hooks: posting('rebuild'),
  }),
  replica: quorum({
    storageNodes,
    replicas: 3,
    readQuorum: 2,
    writeQuorum: 2,
    consistency: 'read-after-write',
    survives: 'kill',
    availableWithin: '2s',
    repairedWithin: '4s',
    toleratesClockSkew: true,
    client: posting('write', 'delete', 'read', 'readCopy'),
    hooks: posting('repair'),
  }),
};

function service(KIND: keyof typeof contracts, BUG = 'none', contract = contracts[KIND]) {
  const program = { entry: new URL('./stores.mjs', import.meta.url), ports: [8080], environment: { KIND, BUG } };
  const nodes = ['api', ...(KIND === 'replica' ? storageNodes : [])];
  return defineService({
    name: KIND,
    programs: Object.fromEntries(nodes.map((node) => [node, program])),
    clientNodes: ['api'],
    implements: contract,
  });
}

it.each(['bank', 'table', 'replica'] as const)('passes a sound %s', async (kind) => {
  expect(await problemsIn(service(kind))).toEqual([]);
});

it.each([
  ['bank', 'copies-slowly', 'all-killed', 'wrong-total'],
  ['bank', 'overwrites', 'disk-fills', 'no-recovery'],
  ['bank', 'no-sync', 'power-loss', 'no-recovery'],
  ['bank', 'late', 'all-killed', 'lost-write'],
  ['table', 'late', 'rows-change', 'stale-index'],
  ['table', 'reorders', 'rows-change', 'stale-index'],
  ['table', 'swaps-in-a-copy', 'rebuilt-during-writes', 'stale-index'],
  ['replica', 'needs-all', 'bare-quorums', 'unavailable'],
  ['replica', 'needs-one', 'too-few-nodes', 'no-quorum'],
  ['replica', 'no-tie-break', 'replicas-return', 'not-converged'],
  ['replica', 'skips-tombstones', 'repaired-by-operator', 'not-converged'],
] as const)('finds in a %s the bug %s with %s', async (kind, bug, scenario, anomaly) => {
  expect(await problemsIn(service(kind, bug), scenario)).toEqual([expect.stringContaining(anomaly)]);
});

it('does not pass if `detectsDamageIn` matches no file', async () => {
  const client = posting('transfer', 'read');
  const contract = snapshot({ survives: 'kill', loses: '1s', detectsDamageIn: /nowhere/, client });
  expect(await problemsIn(service('bank', 'none', contract), 'bits-flipped')).toEqual([
    expect.stringContaining('no file in the data folder matches /nowhere/'),
  ]);
});

it('fails if a hook that once worked keeps failing', async () => {
  let calls = 0;
  const hooks = { snapshot: async ({ post }: ContractCall) => ++calls <= 2 && post('/snapshot', {}) };
  const contract = snapshot({ survives: 'kill', loses: '1s', client: posting('transfer', 'read'), hooks });
  expect(await problemsIn(service('bank', 'none', contract), 'all-killed')).toEqual(['all-killed: no-recovery']);
});

it('tears writes of a sound bank that promises to repair them', async () => {
  const client = posting('transfer', 'read');
  const contract = snapshot({ survives: 'power-loss', loses: '1s', repairsTornWrites: true, client });
  expect(await problemsIn(service('bank', 'none', contract), 'torn-write')).toEqual([]);
});
