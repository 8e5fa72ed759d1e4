/** Both sides of the edge of each exemption for outages. `busy-host` is in `harness/loop/search/real-time.test.ts`. */
import { describe, expect, it } from 'vitest';
import { consensus, httpClient, keyValue } from '../../api/index.ts';
import { fault } from '../../checkers/lib/history.fixture.ts';
import { caveatsIn } from '../../harness/core/faults/caveats.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import { stepNote } from '../../harness/core/search/round.ts';
import { endOfBackoff } from '../../workloads/search/play/backoff.ts';
import {
  client,
  cluster,
  type Flaw,
  killOfAll,
  play,
  quiet,
  roundOf,
  runOf,
  storeWith,
} from '../search/store.fixture.ts';

const withContract = (flaws: Flaw[], changes: object) =>
  storeWith(flaws, { clients: undefined, survives: undefined, scenario: { recoverWithin: '5s' }, ...changes });

describe.each([
  ['a workload', (flaws: Flaw[]) => storeWith(flaws)],
  [
    'a contract',
    (flaws: Flaw[]) => withContract(flaws, { implements: keyValue({ survives: 'kill', client: httpClient(client) }) }),
  ],
])('with `recoverWithin` of 5 s, the search of %s', (_, serviceWith) => {
  it.each([
    [4000, 'valid', []],
    [9000, 'invalid', ['no-recovery']],
  ])('finds an outage of %i ms after a kill to be %s', async (ms, valid, anomalies) => {
    const run = await play(serviceWith([{ on: 'restart', does: 'goes down', ms }]), killOfAll, quiet(100));
    expect([run.valid, run.anomalies]).toEqual([valid, anomalies]);
  });
});

describe('a group whose n1 always leads', () => {
  const groupWith = (flaws: Flaw[], promises: object = {}) =>
    withContract(flaws, {
      nodes: 3,
      leads: ({ leads }: { leads?: boolean }) => leads === true,
      implements: consensus({ electionTimeout: '100ms', survives: 'kill', client: httpClient(client), ...promises }),
    });
  const awaitWrite = {
    stream: 9,
    trigger: { on: 'acknowledgement' },
    delayMs: 0,
    role: 'all',
    move: { do: 'silence' },
  } as const;
  const waitingAfter = (...steps: Parameters<typeof roundOf>) => {
    const round = roundOf(...steps);
    return { ...round, rate: 0, steps: [...round.steps, awaitWrite] };
  };
  const slowLinks = waitingAfter([0, 'all', { do: 'slow', byMs: 200 }]);
  const needsFastLinks: Flaw = { on: 'start', does: 'needs a quick peer' };

  it('need not serve under a delay that is not promised, and the steps say so', async () => {
    const run = await play(groupWith([needsFastLinks]), slowLinks);
    expect([run.valid, run.exemptions]).toEqual(['valid', { 'unpromised-delay': 1 }]);
    expect(
      run.history.events.filter(({ name }) => name === stepNote).map(({ data }) => Object(data).text),
    ).toContainEqual(expect.stringContaining('the delay of 200 ms ends'));
  });

  it('must serve under a delay that is promised', async () => {
    const run = await play(groupWith([needsFastLinks], { electionTimeout: '1s', toleratedDelay: '200ms' }), slowLinks);
    expect(run.anomalies).toContain('unavailable');
  });

  it('must serve when the delay has ended', async () => {
    const run = await play(groupWith([{ ...needsFastLinks, ms: 60_000 }]), slowLinks);
    expect([run.anomalies, run.exemptions]).toEqual([expect.arrayContaining(['unavailable']), undefined]);
  });

  it.each([
    ['some links are cut', { do: 'cut', what: 'deaf' }, 'valid', { 'broken-links': 1 }],
    ['the leader is cut off', { do: 'leave', by: 'partition', othersReturn: false }, 'invalid', undefined],
  ] as const)('while %s, its outage is %s', async (_, move, valid, exemptions) => {
    const run = await play(groupWith([needsFastLinks]), waitingAfter([0, 'leader', move]));
    expect([run.valid, run.exemptions]).toEqual([valid, exemptions]);
  });
});

describe('the backoff of TCP', () => {
  it.each([
    ['as long as the outage', 3000, [fault('partition', ['n1'], 1000, 2000)]],
    [
      'longer after outages in a row',
      7000,
      [fault('partition', ['n1'], 1000, 2000), fault('kill', ['n1'], 3000, 4000)],
    ],
    [
      'no longer after a pause between them',
      6000,
      [fault('partition', ['n1'], 1000, 2000), fault('kill', ['n1'], 4000, 5000)],
    ],
    ['two minutes at most', 420_000, [fault('partition', ['n1'], 0, 300_000)]],
    ['no time after a fault that loses no packet', 0, [fault('pause', ['n1'], 0, 300_000)]],
  ])('lasts %s', (_, endMs, faults) => {
    expect(endOfBackoff({ faults })).toBe(milliseconds(endMs));
  });

  it.each([
    [500, undefined],
    [4000, { 'tcp-backoff': 1 }],
  ])('is ended after a slow return from an outage of %i ms: %o', async (ms, exemptions) => {
    const outage = roundOf(
      [300, 'any', { do: 'fault', kind: 'kill', choice: 0 }],
      [0, 'all', { do: 'silence' }],
      [ms, 'all', { do: 'return' }],
    );
    const run = await play(storeWith([{ on: 'restart', does: 'goes down', ms: 2000 }], cluster), outage);
    expect([run.valid, run.exemptions]).toEqual(['valid', exemptions]);
  });
});

it.each([
  ['cut-short', 'valid', 1],
  ['kill', 'invalid', undefined],
])('a store that never serves again after `%s` is %s', async (nemesis, valid, uses) => {
  const faults = {
    once: [
      {
        nemesis,
        first: '1s',
        lasts: '100ms',
        options: nemesis === 'kill' ? {} : { file: 'padding', bytes: 1, unbounded: 'yes' },
      },
    ],
  };
  const flaws = [
    { on: 'start', does: 'pads' },
    { on: 'restart', does: 'goes down', ms: 1e6 },
  ];
  const run = await runOf(storeWith(flaws, { faults }), 'once', { duration: 2e9 });
  expect([run.anomalies.length > 0 ? 'invalid' : 'valid', run.exemptions?.['refusal-after-damage']]).toEqual([
    valid,
    uses,
  ]);
  expect(caveatsIn(run.history)).toEqual([]);
});

it('spares a `*.pid` file only where a crash would leave it empty', async () => {
  const sites = roundOf([0, 'any', { do: 'crash-at-site' }]);
  const run = await play(
    storeWith([{ on: 'start', does: 'writes a pid file', repeats: true }]),
    ...Array.from({ length: 14 }, (_, stream) => ({ ...sites, stream })),
  );
  const tried = run.history.faults.flatMap(({ trap }) => trap?.site ?? []).filter((site) => site.includes('.pid'));
  expect(run.exemptions).toEqual({ 'pid-file': 1 });
  expect(tried.map((site) => site.split(' ')[0])).toContain('create');
  expect(tried.map((site) => site.split(' ')[0])).not.toContain('write');
});
