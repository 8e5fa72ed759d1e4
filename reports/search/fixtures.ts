/** Test fixtures: the stale read of `../fixtures.ts` as the result of a search, with steps, logs, stacks and coverage. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { courseOf } from '../../harness/core/costs/course.ts';
import { costsOf } from '../../harness/core/costs/measure.ts';
import type { CostView } from '../../harness/core/costs/model.ts';
import type { SearchedTrials } from '../../harness/core/model/finding.ts';
import { type NodeEvent, unknownNode } from '../../harness/core/model/types.ts';
import { type Anomaly, invalid } from '../../harness/core/model/verdict.ts';
import { withSample } from '../../harness/core/search/growth.ts';
import { programCodeOf } from '../../harness/core/search/reached-code.ts';
import { episodeNote, stepNote } from '../../harness/core/search/round.ts';
import { type GrowthSample, noTrials } from '../../harness/core/search/trials.ts';
import type { NodeStacks } from '../../harness/core/trace/stacks.ts';
import type { Trace } from '../../harness/core/trace/trace.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import type { Finding, RunResult } from '../../targets/catalogue/results.ts';
import { asOwnTest, fixtureFinding, fixtureHistory, hostileControls, hostileStrings } from '../fixtures.ts';

const [markup, script, template, attribute] = hostileStrings;
/** The history has it in an operation, which the trace masks. */
export const secret = 'tiger';

const note = (seconds: number, name: string, data: NonNullable<NodeEvent['data']>): NodeEvent => ({
  at: seconds * 1e9,
  node: unknownNode,
  kind: 'note',
  name,
  data,
});

const round = { kind: 'mixed faults', stream: 1, rate: 25, steps: [], ending: 'read' };
const notes = [
  note(3, episodeNote, { number: 1, kind: round.kind, overlaps: true, round }),
  note(3.5, stepNote, { text: `Now ${markup} is called at n2.` }),
  note(4, stepNote, { text: 'Now the leader n1 is cut off.' }),
];

/** Writes its trace into the folder. @param length multiplies its operations and lines of log */
export function failedRun(folder: string, length = 1): RunResult {
  const { history, anomaly } = fixtureHistory(1, true, 300 * length, true) as Required<
    ReturnType<typeof fixtureHistory>
  >;
  const random = createRandom(1);
  const logs = Array.from({ length: 2400 * length }, (_, number) => ({
    at: (number * 5e6) / length,
    node: `n${1 + (number % 3)}`,
    text: number % 7 === 0 ? `${script}${hostileControls}` : `line ${number}: appended entry ${random.unit()}`,
  }));
  const index = anomaly.operations[0] ?? 0;
  const completion = (output: string) => ({ type: 'ok', output }) as const;
  const masked = [{ index, input: null, completion: completion('***') }];
  const trace: Trace = { version: 1, services: {}, requests: [], logs, omissions: [], masked };
  const traceFile = `${length}.trace.json.gz`;
  writeFileSync(join(folder, traceFile), gzipSync(JSON.stringify(trace)));
  const frames = [{ name: 'runtime.gopark' }, { name: 'raft.runCandidate', place: attribute }];
  const stacks: NodeStacks[] = [
    { node: 'n1', at: anomaly.at ?? 0, groups: [{ count: 2, title: 'goroutine [select]', frames }] },
    { node: 'n2', at: anomaly.at ?? 0, groups: [], missing: 'n2 was down.' },
  ];
  return {
    ...runWith({ ...anomaly, stacks }),
    traceFile,
    history: {
      ...history,
      header: { ...history.header, linux: { mounts: [], cpuFeatures: '' } },
      operations: history.operations.map((one) =>
        one.index === index ? { ...one, completion: completion(secret) } : one,
      ),
      observations: history.observations.map((one) => ({
        ...one,
        state: { ...Object(one.state), [template]: markup },
      })),
      events: [...notes, ...history.events],
    },
  };
}

/** A run whose history was not kept. Without an anomaly, it has no verdict. */
export const runWith = (anomaly?: Anomaly): RunResult => ({
  seed: 1,
  variant: {},
  valid: anomaly ? 'invalid' : 'unknown',
  verdicts: anomaly ? [invalid('rule', [anomaly], anomaly.because)] : [],
  anomalies: anomaly ? [anomaly.name] : [],
  operations: 300,
  faults: 2,
  doubts: anomaly ? [] : ['the partition did not take effect'],
  milliseconds: 40,
  replayFile: `runs/${anomaly?.name ?? 'undecided'}.jsonl`,
});

/** A search of this many trials, which passes unless a run is given. */
export function searchFinding(trials: number, runs: readonly RunResult[] = []): Finding {
  let growth: GrowthSample[] = [];
  for (let trial = 1; trial <= trials; trial++)
    growth = withSample(growth, { milliseconds: 500 * trial, trials: trial, sites: Math.min(trial, 2) });
  const failed = runs.filter(({ valid }) => valid === 'invalid');
  const undecided = runs.filter(({ valid }) => valid === 'unknown');
  const unreached = { name: attribute, package: 'main', isOwn: true, file: 'main.go', line: 1, isReached: false };
  const { history } = fixtureHistory(1, true, 300, true);
  const view: CostView = { accessOf: ({ action }) => (action === 'read' ? 'read' : 'write') };
  const [write, read] = history.operations;
  const misses = { lost: write && read ? [{ write, read }] : [], stale: [] };
  const costs = costsOf({ history, view, clientNodes: history.header.nodes, groups: [], misses });
  const search: SearchedTrials = {
    ...noTrials,
    trials,
    failed: failed.length,
    inconclusive: undecided.length,
    successes: 100 * trials,
    milliseconds: 500 * trials,
    needs: { successes: 100, fault: false },
    coverage: {
      counts: {
        rounds: { 'mixed faults': trials },
        moves: { leave: 2 * trials, hold: 0 },
        crashSites: { tried: trials, seen: 3 * trials },
        assertions: { [markup]: trials },
      },
      goals: [{ id: 'move hold', lack: 'no round of delayed messages (search for longer)', seen: 0 }],
      remarks: [],
      sites: { [JSON.stringify(['under load', `sync of ${script}`])]: trials },
    },
    growth: [growth],
    code: [programCodeOf('/app/server', [unreached])],
    failures: failed.map((run) => ({ anomaly: run.anomalies[0] ?? '', trials: 1, foundAfterMs: 900, run })),
    undecided,
    worst: [{ ...runWith(), valid: 'valid', file: 'worst.jsonl', costs, course: courseOf(history, view) }],
  };
  const witnesses = [{ id: markup, lack: 'no round had it', seen: 1 }];
  const { shown: _, ...result } = asOwnTest(fixtureFinding({ operations: 1 })).tests[0] as Finding['tests'][number];
  const outcome = failed.length > 0 ? 'FAIL' : 'PASS';
  const failure = failed[0] && ({ failure: 'violation', shown: failed[0] } as const);
  return {
    ...fixtureFinding({ operations: 1 }),
    outcome,
    tests: [{ ...result, outcome, tried: trials, search, costs, witnesses, ...failure }],
  };
}
