/**
 * Test fixtures: a synthetic suite for testing reporters without running anything. It has a register on three nodes, a partition,
 * a deposed leader that returns a stale read, and strings that contain markup.
 */

import type { ShrunkRun } from '../harness/core/model/finding.ts';
import type { Scenario } from '../harness/core/model/target.ts';
import type {
  Completion,
  Fault,
  History,
  NodeEvent,
  Observation,
  Operation,
  VariantSettings,
} from '../harness/core/model/types.ts';
import { type Anomaly, invalid, valid } from '../harness/core/model/verdict.ts';
import { createRandom } from '../harness/core/util/random.ts';
import type { Flaw } from '../targets/catalogue/flaws.ts';
import type { Finding, RunResult, SuiteResult, TestResult } from '../targets/catalogue/results.ts';
import { testOf } from '../targets/catalogue/tests.ts';

const ms = 1_000_000;
const nodes = ['n1', 'n2', 'n3'] as const;
const injected = { from: 4_000 * ms, until: 7_500 * ms };

/** Injection attempts. Reports must show each as plain text. */
export const hostileStrings = [
  '<img src=x onerror="window.pwned=1">',
  '</script><script>window.pwned=2</script>',
  '</template><b id=escaped>bold</b>',
  '"><svg onload=window.pwned=3>',
] as const;

/** Control characters that set the terminal's title and reverse the text direction. */
export const hostileControls = '\u001b]0;pwned\u0007\u202eexe';

const conclusions = {
  pass: { outcome: 'PASS' },
  missed: { outcome: 'FAIL', failure: 'missed' },
  violation: { outcome: 'FAIL', failure: 'violation' },
  inconclusive: { outcome: 'INCONCLUSIVE' },
  error: { outcome: 'ERROR' },
} as const;

export type Ending = keyof typeof conclusions;

export interface FixtureOptions {
  readonly operations?: number;
  readonly flaws?: readonly string[];
  /** How the first flaw ends. Default: it passes. */
  readonly ends?: Ending;
  readonly hostile?: boolean;
  /** Include a shrunk run and its reruns. */
  readonly shrunk?: boolean;
  readonly seed?: number;
}

/** The faults, observations and node events of the fixture history. */
function clusterRecords(buggy: boolean, hostile: boolean, endedAt: number) {
  const faults: Fault[] = [
    {
      id: 0,
      nemesis: 'partition',
      options: { kind: 'isolate-primary' },
      nodes: ['n1'],
      what: hostile ? hostileStrings[3] : '{n1} | {n2 n3}',
      ...injected,
      struck: [{ took: true, how: 'n1 → n2: 3 probe packets, 0 answered' }],
      healed: [{ took: true, how: 'n1 → n2: 3 probe packets, 3 answered' }],
    },
    {
      id: 1,
      nemesis: 'kill',
      options: {},
      nodes: ['n3'],
      what: 'n3',
      from: 9_000 * ms,
      until: 9_800 * ms,
      struck: [{ took: true, how: 'n3: process gone' }],
      healed: [{ took: true, how: 'n3: answers again' }],
    },
  ];
  const observations: Observation[] = [];
  for (let at = 0; at < endedAt; at += 100 * ms) {
    const second = at > 4_600 * ms;
    const first = at < (buggy ? injected.until : 4_500 * ms);
    for (const node of nodes) {
      const leads = node === 'n1' ? first : node === 'n2' ? second : false;
      observations.push({
        at,
        node,
        state: { role: leads ? 'leader' : 'follower' },
        metrics: {
          consensus_leader_elections_total: second ? 2 : 1,
          consensus_log_entries: Math.floor(at / (node === 'n3' ? 9e7 : 8e7)),
        },
        ...(leads ? { leads: { term: node === 'n1' ? 1 : 2 } } : {}),
      });
    }
  }
  const events: NodeEvent[] = [
    { at: 4_550 * ms, node: 'n2', kind: 'note', name: 'candidate', data: { term: 2 } },
    { at: 9_000 * ms, node: 'n3', kind: 'killed' },
    { at: 9_800 * ms, node: 'n3', kind: 'started' },
  ];
  if (hostile)
    events.push({
      at: 5_000 * ms,
      node: 'n2',
      kind: 'note',
      name: hostileStrings[2],
      data: { state: hostileStrings[0] },
    });
  return { faults, observations, events };
}

export function fixtureHistory(
  seed: number,
  buggy: boolean,
  count: number,
  hostile = false,
): { history: History; anomaly?: Anomaly } {
  const random = createRandom(seed);
  const operations: Operation[] = [];
  const endedAt = 12_000 * ms;
  const values = new Map<string, number>([
    ['k1', 0],
    ['k2', 0],
  ]);
  const lines: { index: number; key: string; state: number }[] = [];
  const processes = [0, 1, 2, 3, 4];
  const freeAt = [0, 0, 0, 0, 0];
  let stale: Operation | undefined;
  let before = 0;
  for (let index = 0; index < count; index++) {
    const calledAt = Math.floor((index + random.unit() * 0.5) * ((endedAt - 400 * ms) / count));
    const thread = freeAt.indexOf(Math.min(...freeAt));
    const process = processes[thread] as number;
    const start = Math.max(calledAt, (freeAt[thread] as number) + ms / 10);
    const key = random.pick(['k1', 'k2']);
    const cut = start > injected.from && start < injected.until;
    const node = nodes[thread % 3] as string;
    const action = random.pick(['read', 'write', 'cas']);
    const current = values.get(key) ?? 0;
    let took = Math.floor(random.exponential(3 * ms)) + ms;
    let completion: Completion;
    let input: Operation['input'] = null;
    const isolated = cut && node === 'n1';
    if (action === 'write') input = index;
    if (action === 'cas') input = random.chance(0.6) ? [current, index] : [-1, index];
    if (isolated && action !== 'read') {
      took = 350 * ms;
      completion = { type: 'info', error: hostile ? `${hostileStrings[1]}${hostileControls}` : 'timeout after 350 ms' };
    } else if (isolated && !buggy) {
      took = 20 * ms;
      completion = { type: 'fail', error: hostile ? hostileStrings[0] : 'not leader' };
    } else if (isolated && key === 'k1' && stale === undefined && before !== current) {
      completion = { type: 'ok', output: before };
      stale = { index, process, node, action, input, key, calledAt: start, returnedAt: start + took, completion };
    } else if (isolated) completion = { type: 'fail', error: 'no leader known' };
    else if (action === 'read') completion = { type: 'ok', output: current };
    else if (action === 'cas' && Array.isArray(input) && input[0] !== current)
      completion = { type: 'fail', error: 'precondition failed' };
    else {
      if (start < injected.from && key === 'k1') before = index;
      values.set(key, index);
      completion = { type: 'ok', output: null };
    }
    if (completion.type === 'ok') lines.push({ index, key, state: values.get(key) ?? 0 });
    const returnedAt = start + took;
    freeAt[thread] = returnedAt;
    if (completion.type === 'info') processes[thread] = process + 5;
    operations.push({
      index,
      process,
      node,
      action,
      input,
      key,
      calledAt: start,
      returnedAt,
      completion,
      phase: 'main',
    });
  }
  const variant: VariantSettings = { checkQuorum: !buggy, readIndex: !buggy, preVote: true, persistVote: true };
  const history: History = {
    header: {
      pitchpole: 2,
      target: 'consensus',
      pattern: 'consensus/split-brain',
      test: 'stale-read',
      world: 'sim',
      seed,
      variant,
      nodes,
      concurrency: 5,
      workload: 'register',
      model: 'cas-register',
      schedule: [],
    },
    operations,
    ...clusterRecords(buggy, hostile, endedAt),
    messages: [],
    endedAt,
    complete: true,
  };
  if (!buggy || stale === undefined) return { history };
  const blocked = stale;
  const stations = lines
    .filter(({ key, index }) => key === 'k1' && index < blocked.index)
    .map(({ index, state }) => ({ operation: index, state: String(state) }));
  const state = stations.at(-1)?.state ?? '0';
  const returned = blocked.completion.type === 'ok' ? String(blocked.completion.output) : '';
  const anomaly: Anomaly = {
    name: 'nonlinearizable',
    because: hostile
      ? `read of k1 at n1 returned ${hostileControls}${hostileStrings[0]} although ${state} was written`
      : `read of k1 at n1 returned ${returned} at ${(blocked.calledAt / 1e9).toFixed(3)} s, although ${state} had been written and acknowledged before it began`,
    operations: [blocked.index],
    at: blocked.calledAt,
    counterexample: {
      key: 'k1',
      model: 'cas-register',
      stations,
      state,
      blocked: [{ operation: blocked.index, why: `it read ${returned}, but the register held ${state}` }],
    },
  };
  return { history, anomaly };
}

const scenario: Scenario = {
  workload: 'register',
  concurrency: 5,
  rate: 100,
  duration: 12_000 * ms,
  settle: 0,
  observeEvery: 100 * ms,
  faults: [],
  checkers: [],
};

function result(seed: number, buggy: boolean, count: number, hostile: boolean): RunResult {
  const { history, anomaly } = fixtureHistory(seed, buggy, count, hostile);
  const failed = anomaly !== undefined;
  return {
    seed,
    variant: history.header.variant,
    valid: failed ? 'invalid' : 'valid',
    verdicts: [
      failed
        ? invalid('linearizable', [anomaly], `2 keys, ${count} operations: k1 is not linearizable`, { keys: 2 })
        : valid('linearizable', `2 keys, ${count} operations: all linearizable`, { keys: 2 }),
      valid('availability', 'longest time without a success: 620 ms', { longestGapMs: 620 }),
    ],
    anomalies: failed ? [anomaly.name] : [],
    ...(buggy ? { signal: { at: 4_700 * ms, because: 'n1 leads term 1 and n2 leads term 2' } } : {}),
    operations: count,
    faults: 2,
    doubts: [],
    hash: '5eed1a7e5eed1a7e',
    milliseconds: 40,
    history,
    file: `histories/${buggy ? 'buggy' : 'fixed'}-0x${seed.toString(16)}.jsonl`,
  };
}

const about: Readonly<Record<string, string>> = {
  'stale-read': 'a deposed leader answers reads from its own copy: no ReadIndex, no check-quorum',
  'vote-not-persisted': 'the vote is not written to disk before it is given',
};

/** A shrunk run whose failure becomes inevitable two thirds of the way through. */
const shrunkRun = (seed: number, operations: number): ShrunkRun => ({
  run: { ...result(seed, true, 150, false), file: 'histories/shrunk.jsonl' },
  of: { operations, faults: 9, nodes: 5 },
  nodes: 3,
  runs: 79,
  finished: true,
  futures: Array.from({ length: 40 }, (_, place) => ({
    at: place * 120 * ms,
    failed: place < 26 ? 12 + (place % 3) : 25,
    of: 25,
  })),
});

export function fixtureFinding(options: FixtureOptions = {}): Finding {
  const {
    operations = 300,
    flaws: names = ['stale-read'],
    ends = 'pass',
    hostile = false,
    shrunk = false,
    seed = 0x5eed1a7e,
  } = options;
  const flaws = names.map(
    (name): Flaw => ({
      name,
      about: about[name] ?? name,
      switches: { checkQuorum: false, readIndex: false },
      expect: ['nonlinearizable'],
      scenario,
      signal: {
        name: 'several leaders',
        quote: 'Several nodes report that they are leader',
        fires: () => undefined,
      },
    }),
  );
  const tests = flaws.map((flaw, place): TestResult => {
    const isViolated = ends === 'violation' && place === 0;
    return {
      test: testOf(flaw),
      ...conclusions[place === 0 ? ends : 'pass'],
      because: `buggy variant failed with nonlinearizable in run 3, fixed variant ${isViolated ? 'failed too' : 'passed 200 runs'}`,
      buggy: { tried: 3, shown: result(seed + place, ends !== 'missed', operations, hostile) },
      ...(shrunk ? { shrunk: shrunkRun(seed, operations) } : {}),
      shown: result(seed + place, isViolated, operations, hostile),
      tried: 200,
      failedSeeds: isViolated ? [seed] : [],
      inconclusive: 0,
      operations: operations * 203,
      faults: 406,
    };
  });
  return {
    pattern: {
      id: 'consensus/split-brain',
      title: 'Split-Brain During Network Partitions',
      card: {
        section: 'M5: Consensus (P5), Common Failure Patterns, 1',
        symptoms: 'Two nodes act as leader.',
        causes: 'The quorums of the two sides do not overlap.',
        detection: 'Compare the roles that the nodes report.',
        prevention: 'Require a strict majority.',
        resolution: 'Heal the partition.',
        detectionTime: '5-15s',
        recoveryTime: '10-30s',
      },
      worlds: ['sim', 'docker'],
      flaws,
    },
    target: 'consensus',
    world: 'sim',
    outcome: conclusions[ends].outcome,
    tests,
    milliseconds: 1_240,
  };
}

export const withTests = (finding: Finding, change: (result: TestResult) => Partial<TestResult>): Finding => ({
  ...finding,
  tests: finding.tests.map((result) => ({ ...result, ...change(result) })),
});

/** The result of the same runs in a user's own test, which has no buggy variant. */
export const asOwnTest = (finding: Finding, change: Partial<TestResult> = {}): Finding => ({
  ...finding,
  tests: finding.tests.map(({ buggy: _, test: { name, about, scenario }, ...result }) => ({
    ...result,
    test: testOf({ name, about, scenario }),
    ...change,
  })),
});

export function fixtureSuite(findings: readonly Finding[] = [fixtureFinding()]): SuiteResult {
  return {
    pitchpole: 2,
    id: '2026-11-24-131907-5eed1a7e',
    version: '0.1.0',
    world: 'sim',
    baseSeed: 0x5eed1a7e,
    seeds: 200,
    findings,
    milliseconds: 4_200,
    interrupted: false,
    environment: { node: 'v20.20.2', platform: 'linux x64', flags: '--seeds 200' },
  };
}
