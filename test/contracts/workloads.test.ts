/** The search with the workloads of `clients`. */
import { describe, expect, it } from 'vitest';
import { clientProgram, httpClient } from '../../api/index.ts';
import { defineService, type ServiceInput } from '../../api/wrappers.ts';
import { searchHints } from '../../controller/options/contracts.ts';
import { limit } from '../../harness/core/generators/generators.ts';
import { episodesOf, failedEpisodeOf } from '../../harness/core/measure/episodes.ts';
import { seconds } from '../../harness/core/model/define.ts';
import type { Overrides } from '../../harness/core/model/finding.ts';
import { whyInconclusive } from '../../harness/core/model/finding.ts';
import type { ClientFactory, Target, Workload } from '../../harness/core/model/target.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { invalid, untestedOf, valid } from '../../harness/core/model/verdict.ts';
import type { Role, Round } from '../../harness/core/search/round.ts';
import { createSecrets } from '../../harness/core/secrets/secrets.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import type { FullRunResult } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { prepare } from '../../harness/run/stages/prepare.ts';
import type { HttpOperation } from '../../harness/service/http/client.ts';
import { combine } from '../../targets/built-ins.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { deliveries } from '../../workloads/deliveries.ts';
import type { Move } from '../../workloads/search/moves.ts';
import { runsOf } from './simulated.ts';

const add = ({ key, input, post }: HttpOperation) => post('/txn', [['append', key, input]]);
const read = async ({ key, post }: HttpOperation) =>
  (await post<[[string, string, number[]]]>('/txn', [['r', key, null]]))[0][2];
const options = { timeoutMs: 500 };
const lists = httpClient({ add, read }, options);
const clients = {
  'txn-list-append': httpClient({ txn: ({ input, post }) => post<Json>('/txn', input) }, options),
  set: lists,
  deliveries: lists,
  'g-counter': httpClient(
    { add, read: async (call) => (await read(call)).reduce((sum, one) => sum + one, 0) },
    options,
  ),
};

const serviceOf = (workload: keyof typeof clients, flaw = '', changes: object = {}) =>
  defineService({
    name: 'lists',
    nodes: 3,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/workloads.mjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      environment: { FLAW: flaw },
      ports: [80],
      dataFolder: '/data',
    }),
    programs: {},
    clients: { [workload]: clients[workload] },
    survives: 'kill',
    electionTimeout: '300ms',
    scenario: { recoverWithin: '5s', rate: 40 },
    ...changes,
  });

const search = async (target: Target, overrides: Overrides = {}) =>
  itemAt(await runsOf(target, 'generated', 1, overrides), 0).run as FullRunResult;
const problemsOf = (run: FullRunResult) => (run.valid === 'unknown' ? [whyInconclusive(run)] : run.anomalies);

const stepsIn = (verdicts: FullRunResult['verdicts']) =>
  verdicts.flatMap(({ anomalies }) => anomalies.flatMap(({ reproduction = [] }) => reproduction)).join('\n');

const roundOf = (...steps: [delayMs: number, Role, Move][]): Round => ({
  kind: 'written steps',
  stream: 1,
  rate: 20,
  steps: steps.map(([delayMs, role, move], stream) => ({ stream, trigger: { on: 'time' }, delayMs, role, move })),
  ending: 'each-leads',
});
const playing = (...rounds: Round[]): Overrides => ({ rounds, isTrial: true });
const longCut = roundOf(
  [200, 'all', { do: 'leave', by: 'partition', othersReturn: false }],
  [4500, 'all', { do: 'return' }],
);
const restart = roundOf([200, 'all', { do: 'restart', by: 'kill' }]);

describe.each(Object.keys(clients) as (keyof typeof clients)[])('the search with `%s`', (workload) => {
  it('passes a correct store', async () => {
    const heldMessages = roundOf([0, 'any', { do: 'hold' }], [0, 'any', { do: 'send', what: 'reads', count: 2 }]);
    expect(problemsOf(await search(serviceOf(workload), playing(longCut, restart, heldMessages)))).toEqual([]);
  });

  it('fails if a node goes on alone, and tells the steps', async () => {
    const { verdicts } = await search(serviceOf(workload, 'takes-over'), playing(longCut));
    expect(stepsIn(verdicts)).toContain('cut off');
  });
});

it.each(['set', 'deliveries'] as const)(
  'tells the rounds from the one in which `%s` lost a value',
  async (workload) => {
    const calm: Round = { ...roundOf([100, 'all', { do: 'silence' }]), ending: 'read' };
    const { verdicts } = await search(serviceOf(workload, 'takes-over'), playing(calm, longCut, calm, calm));
    expect(stepsIn(verdicts)).toMatch(/Round 2 \(.*are cut off/s);
    expect(failedEpisodeOf(verdicts)).toBe(2);
  },
);

it('draws each kind of round, reads every node, and replays from the stored rounds', async () => {
  const service = serviceOf('txn-list-append', '', { scenario: { rate: 10 } });
  const run = await search(service);
  expect([...problemsOf(run), ...untestedOf(run.verdicts)]).toEqual([]);
  expect(run.verdicts.map(({ summary }) => summary).join()).toContain(
    'the crash sites that leave a `*.pid` file empty were left out',
  );
  const rounds = episodesOf(run.history).flatMap(({ round }) => round ?? []);
  expect((await search(service, { rounds })).hash).toBe(run.hash);
});

it('makes transactions overlap on one node, and stops after the round with the violation', async () => {
  const service = serviceOf('txn-list-append', 'interleaves', { nodes: 1, scenario: {} });
  const run = await search(service, { duration: seconds(4) });
  expect(run.valid).toBe('invalid');
  expect(episodesOf(run.history)).toHaveLength(1);
});

it('calls the hooks, and gives those for membership their node', async () => {
  const calls: string[] = [];
  const hooks: ServiceInput['hooks'] = {
    compact: ({ post }) => post('/compact', []),
    leave: async ({ input }) => calls.push(`leave ${input}`),
    join: async ({ input }) => calls.push(`join ${input}`),
  };
  const round = roundOf([200, 'any', { do: 'hook', name: 'compact' }], [0, 'any', { do: 'change-members' }]);
  const service = serviceOf('set', 'bad-compaction', { hooks });
  expect((await search(service, playing(round, restart))).anomalies).toEqual(['lost-write']);
  expect(calls.join()).toMatch(/^leave (n\d),join \1$/);
  expect(JSON.stringify(service.patterns.find(({ id }) => id === 'lists/hooks'))).not.toContain('leave');
});

it('fails on a lost commit, which serializability alone allows', async () => {
  const service = serviceOf('txn-list-append', 'bad-compaction', {
    hooks: { compact: ({ post }: HttpOperation) => post('/compact', []) },
    scenario: { recoverWithin: '5s', workloadOptions: { consistency: 'serializable', readShare: 0, maxLength: 1 } },
  });
  const run = await search(service, playing(roundOf([200, 'any', { do: 'hook', name: 'compact' }]), restart));
  expect(run.anomalies).toEqual(['lost-write']);
});

it('passes a counter whose followers refuse', async () => {
  const leads: ServiceInput['leads'] = (state) => state.leads === true;
  const service = serviceOf('g-counter', 'followers-refuse', { inspect: '/status', leads });
  expect(problemsOf(await search(service, playing({ ...restart, ending: 'read' })))).toEqual([]);
});

it('gives a replica time to catch up', async () => {
  const lagging: ClientFactory = (connection, variant) => {
    const isBehind = (call: HttpOperation) => call.node === 'n2' && connection.now() < seconds(4);
    return httpClient({ add, read: async (call) => (await read(call)).filter(() => !isBehind(call)) })(
      connection,
      variant,
    );
  };
  const run = await search(
    serviceOf('set', '', { clients: { set: lagging } }),
    playing({ ...restart, ending: 'read' }),
  );
  const reads = run.history.operations.filter(({ action, node }) => action === 'read' && node === 'n2');
  expect(reads.findLast(({ calledAt }) => calledAt < seconds(4))?.completion.output).toEqual([]);
  expect(problemsOf(run)).toEqual([]);
});

it.each(['set', 'txn-list-append'] as const)('fails if only the reads of `%s` work again', async (workload) => {
  expect(problemsOf(await search(serviceOf(workload, 'stays-read-only'), playing(restart)))).toEqual(['no-recovery']);
});

it("quotes the leader's error beside the refusals of its followers", async () => {
  const leaderOnly: ClientFactory = (connection, variant) =>
    connection.node === 'n1'
      ? lists(connection, variant)
      : { invoke: (_, done) => done({ type: 'fail', error: 'not the leader' }), close() {} };
  const service = serviceOf('set', 'stays-read-only', { clients: { deliveries: leaderOnly } });
  const { verdicts } = await search(service, playing(restart));
  const sentences = verdicts.flatMap(({ anomalies }) => anomalies.map(({ because }) => because));
  expect(sentences.join()).toContain('(n1: HTTP 500; n2: not the leader; n3: not the leader)');
});

it('names the lost answers that a short run has not had', async () => {
  const { verdicts } = await search(serviceOf('deliveries'), {
    rounds: [{ ...roundOf([4000, 'all', { do: 'restart', by: 'kill' }]), rate: 40 }],
  });
  expect(untestedOf(verdicts).join()).toContain('no round of lost answers');
});

it('refuses a `clientProgram` in the simulator', async () => {
  const service = serviceOf('set', '', { clients: { set: clientProgram(['python3', 'client.py']) } });
  await expect(search(service)).rejects.toThrow('cannot reach a simulated service');
});

it('masks a password in the arguments of a `clientProgram`', async () => {
  const target = serviceOf('set', '', { clients: { set: clientProgram(['client', '--password', 'Heron-42pass']) } });
  const pattern = itemAt(target.patterns, 0);
  const config = runConfigOf({ target, pattern, test: itemAt(testsOf(pattern), 0) }, 'docker');
  const secrets = createSecrets();
  await prepare({ ...config, seed: 1, registries: combine([target]) }, secrets);
  expect(secrets.mask('denied for Heron-42pass')).not.toContain('Heron');
});

it('reads a queue only at the end, and closes each client that it retires', async () => {
  let open = 0;
  let mostOpen = 0;
  const counting: ClientFactory = (connection, variant) => {
    mostOpen = Math.max(mostOpen, ++open);
    return { ...lists(connection, variant), close: () => void open-- };
  };
  const { history } = await search(serviceOf('set', '', { clients: { deliveries: counting } }), playing(longCut));
  expect(history.operations.filter(({ action }) => action === 'read').map(({ phase }) => phase)).toEqual(['final']);
  expect(new Set(history.operations.map(({ process }) => process)).size).toBeGreaterThan(30);
  expect(mostOpen).toBeLessThanOrEqual(2 * history.header.concurrency);
  expect(open).toBe(0);
});

describe("a user's own workload", () => {
  const withOwn = (changes: Partial<Workload>): Target => ({
    ...serviceOf('set', '', { clients: { own: lists } }),
    workloads: [{ ...deliveries, name: 'own', ...changes }],
  });

  it('is not stopped by a checker that needs the final read', async () => {
    const lost = { name: 'lost-write', because: 'Nothing was read.', operations: [] };
    const service = withOwn({
      checkers: () => [
        {
          name: 'own',
          check: ({ operations }) =>
            operations.at(-1)?.action === 'read' ? valid('own', '') : invalid('own', [lost], ''),
        },
      ],
    });
    const run = await search(service, playing(restart, restart));
    expect(problemsOf(run)).toEqual([]);
    expect(episodesOf(run.history)).toHaveLength(2);
  });

  it('passes only in part if its generator ends', async () => {
    const run = await search(withOwn({ generator: (plan) => limit(250, deliveries.generator(plan)) }));
    expect(untestedOf(run.verdicts).join()).toContain('the workload ended in round');
  });
});

it('gives a service without `survives` its old tests and a hint', () => {
  const hintsFor = (target: Target) => searchHints(target.patterns.map((pattern) => ({ target, pattern })));
  const old = serviceOf('set', '', { survives: undefined, electionTimeout: undefined });
  expect(serviceOf('set').patterns.map(({ id }) => id)).toEqual([
    ...old.patterns.map(({ id }) => id),
    'lists/generated',
  ]);
  expect(hintsFor(old)).toEqual([expect.stringContaining('`survives`')]);
  expect(hintsFor(serviceOf('set'))).toEqual([]);
});

it.each([
  [{ survives: undefined }, 'needs the promise `survives`'],
  [{ survives: 'crash' }, 'as `survives`'],
  [{ electionTimeout: undefined }, '`survives` needs `electionTimeout`'],
  [{ electionTimeout: 2000 }, 'has 2000 as `electionTimeout`'],
  [{ repairsTornWrites: true }, "needs `survives: 'power-loss'`"],
  [{ toleratesWipedMinority: true, nodes: 2 }, 'needs three nodes'],
  [{ hooks: { leave: async () => {} } }, '`leave` needs the hook `join`'],
  [{ faults: { generated: ['kill'] } }, 'has a test called `generated`'],
])('refuses %o', (changes, message) => {
  expect(() => serviceOf('set', '', changes)).toThrow(message);
});
