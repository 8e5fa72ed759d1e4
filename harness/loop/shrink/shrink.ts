/**
 * Shrinks a failing run to the smallest one that still fails with the same anomaly: fewer faults, operations and nodes, and less time
 * (delta debugging, Zeller & Hildebrandt 2002). Simulator only.
 *
 * Removing anything changes all later events, because the network's random numbers then apply to different messages. So every
 * candidate is run, and only an actual failure counts. In a second pass, a candidate that does not fail is also tried on a few
 * other seeds: a script that fails on any seed is just as useful.
 */

import { createHash } from 'node:crypto';
import { isSystem } from '../../core/model/target-kinds.ts';
import type { History, Nanos } from '../../core/model/types.ts';
import type { Verdict } from '../../core/model/verdict.ts';
import { assert } from '../../core/util/errors.ts';
import type { FullRunResult } from '../../run/run.ts';
import { settingsOf } from '../../run/run-config.ts';
import { scriptOf } from '../../run/script.ts';
import { runScript, type ScriptSetup, type SeededScript } from './seeded-script.ts';
import { type Opening, serviceOpenings } from './service-script.ts';
import {
  endedAt,
  keepEnd,
  keepEvidence,
  type Reduction,
  removeFaults,
  removeNodes,
  removeOperations,
  removeStalls,
  resetSettings,
  type ShrinkState,
  shortenFaults,
  shortenLoad,
} from './steps.ts';

export interface ShrinkConfig extends ScriptSetup {
  /** The history of the failing run. */
  readonly history: History;
  /** Its verdicts. With them, a service starts from the operations that prove the anomaly. */
  readonly verdicts?: readonly Verdict[];
  /** The name of the anomaly to preserve. */
  readonly anomaly: string;
  /** When the anomaly was complete (`failedAt`). Everything after it is removed first. */
  readonly until?: Nanos;
  /** The wall-clock limit, after which the best result so far is returned. Default: none. */
  readonly limitMs?: number;
  /** The same limit in runs, for a result that does not depend on the machine. Default: none. */
  readonly maxRuns?: number;
  /** The same limit in the operations of all runs, for runs whose cost differs widely. Default: none. */
  readonly maxOperations?: number;
  readonly signal?: AbortSignal;
  /** Called after each run, with the size of the smallest failing run so far. */
  progress?(state: ShrinkProgress): void;
}

export interface ShrinkProgress {
  readonly runs: number;
  readonly operations: number;
  readonly faults: number;
  readonly nodes: number;
}

export interface Shrunk {
  readonly seeded: SeededScript;
  /** The run of the script. */
  readonly run: FullRunResult;
  readonly runs: number;
  readonly milliseconds: number;
  /** False if the limit was reached, so that a smaller run may exist. */
  readonly finished: boolean;
}

/** The number of other seeds that a candidate gets in the second pass. */
const secondPassSeeds = 2;
/** The number of other seeds that the unshrunk script gets. */
const initialSeeds = 20;

const unlimited = Number.POSITIVE_INFINITY;

const firstSteps = [removeStalls, resetSettings, keepEvidence];
const loadFirst = [...firstSteps, shortenLoad, removeFaults, removeOperations, removeNodes, shortenFaults];
const loadLast = [...firstSteps, removeOperations, removeFaults, removeNodes, shortenFaults, shortenLoad];
/** Every node of a service has a job of its own, and the load already ends at the anomaly. */
const serviceSteps = [keepEvidence, keepEnd, removeFaults, removeOperations];

/** Returns undefined if the run no longer fails as a script, on any of a few seeds. */
export async function shrink(config: ShrinkConfig): Promise<Shrunk | undefined> {
  const quick = await search(config, false);
  if (quick === undefined || !(await baselineFails(config, quick.seeded))) return quick;
  // Shrinking removed something that a checker relies on, such as a final read. This is rare, so only now is each candidate run twice.
  const { limitMs = Number.POSITIVE_INFINITY } = config;
  const careful = await search({ ...config, limitMs: limitMs - quick.milliseconds }, true);
  if (careful === undefined) return quick;
  return { ...careful, runs: quick.runs + careful.runs, milliseconds: quick.milliseconds + careful.milliseconds };
}

/** A script on which the test's baseline fails too does not show what sets the two apart. */
async function baselineFails(setup: ScriptSetup, seeded: SeededScript): Promise<boolean> {
  const { target, test, scenario } = setup;
  if (test?.baseline === undefined) return false;
  const others = Object.entries(seeded.settings ?? setup.settings).filter(([name]) => !(name in test.settings));
  const settings = { ...settingsOf(target, test.baseline, scenario), ...Object.fromEntries(others) };
  const { valid } = await runScript({ ...setup, test: test.baseline }, { ...seeded, settings });
  return valid === 'invalid';
}

interface Failure {
  readonly seeded: SeededScript;
  readonly run: FullRunResult;
}

/** @param checksBaseline accepts only scripts on which the test's baseline does not fail */
async function search(config: ShrinkConfig, checksBaseline: boolean): Promise<Shrunk | undefined> {
  const startedAt = performance.now();
  const { anomaly, signal } = config;
  const { limitMs = unlimited, maxRuns = unlimited, maxOperations = unlimited } = config;
  let [runs, operations] = [0, 0];
  let best: Failure | undefined;
  let extraSeeds = 0;
  /** Candidates that did not fail. Each round proposes many of the previous round's again. */
  const rejected = new Set<string>();
  const isOutOfBudget = (): boolean =>
    runs >= maxRuns ||
    operations >= maxOperations ||
    performance.now() - startedAt > limitMs ||
    signal?.aborted === true;

  const fails = async (candidate: SeededScript, otherSeeds = extraSeeds): Promise<boolean> => {
    for (let offset = 0; offset <= otherSeeds; offset++) {
      if (best !== undefined && isOutOfBudget()) return false;
      const seeded = { ...candidate, seed: (candidate.seed + offset) >>> 0 };
      const digest = digestOf(seeded);
      if (rejected.has(digest)) continue;
      runs++;
      const pending = runScript(config, seeded);
      // The original run must be possible. A smaller one need not be: a fault may name a node that was removed.
      const run = await (best === undefined ? pending : pending.catch(() => undefined));
      const hasAnomaly = run?.valid === 'invalid' && run.anomalies.includes(anomaly);
      const isAccepted = hasAnomaly && !(checksBaseline && (await baselineFails(config, seeded)));
      if (isAccepted) best = { seeded, run };
      operations += run?.operations ?? 0;
      config.progress?.(progressOf(runs, best?.seeded, config.history));
      if (isAccepted) return true;
      rejected.add(digest);
    }
    return false;
  };
  const smallest = (): Failure => {
    assert(best !== undefined, 'shrinking starts only after the whole script has failed');
    return best;
  };
  const current = (): SeededScript => smallest().seeded;
  const currentRun = (): FullRunResult => smallest().run;
  const state: ShrinkState = { setup: config, anomaly, current, currentRun, extraSeeds: () => extraSeeds, fails };
  /** Repeats the steps until none makes progress: first on one seed per candidate, then on several. */
  const descend = async (steps: readonly Reduction[]): Promise<void> => {
    for (extraSeeds of [0, secondPassSeeds]) {
      for (let size = Number.POSITIVE_INFINITY; sizeOf(current()) < size && !isOutOfBudget();) {
        size = sizeOf(current());
        for (const step of steps) await step(state);
      }
    }
  };

  const isService = isSystem(config.target);
  for (const [script, otherSeeds] of isService ? serviceOpenings(config) : openingsOf(config)) {
    if (await fails(script, otherSeeds)) break;
  }
  if (best === undefined) return undefined;
  const start = smallest();
  await descend(isService ? serviceSteps : loadFirst);
  // Shortening the load first may end it at the only moment at which the script still fails. Every operation is then needed for
  // its timing, so a result that is too long to read gets a second attempt in a different order.
  if (!isService && isLong(current()) && !isOutOfBudget()) {
    const firstResult = smallest();
    best = start;
    await descend(loadLast);
    if (sizeOf(firstResult.seeded) < sizeOf(current())) best = firstResult;
  }
  const { seeded, run } = smallest();
  const milliseconds = performance.now() - startedAt;
  return { seeded, run, runs, milliseconds, finished: !isOutOfBudget() };
}

function openingsOf(config: ShrinkConfig): readonly Opening[] {
  const original = originalOf(config);
  const { until = Number.POSITIVE_INFINITY } = config;
  const whole: Opening = [original, initialSeeds];
  return until < original.script.duration ? [[endedAt(original, until), 0], whole] : [whole];
}

const originalOf = ({ history, scenario, settings }: ShrinkConfig): SeededScript => ({
  seed: history.header.seed,
  nodes: history.header.nodes.length,
  schedule: history.header.schedule.map((fault, stream) => ({ ...fault, stream: fault.stream ?? stream })),
  script: history.header.script ?? scriptOf(history, scenario.duration),
  stalls: history.header.stalls === true,
  settings,
});

const progressOf = (runs: number, smallest: SeededScript | undefined, original: History): ShrinkProgress => ({
  runs,
  nodes: smallest?.nodes ?? original.header.nodes.length,
  faults: (smallest?.schedule ?? original.faults).length,
  operations: (smallest?.script ?? original).operations.length,
});

const isLong = ({ script, schedule }: SeededScript): boolean => script.operations.length >= 10 || schedule.length >= 3;

/** Identifies a candidate without keeping its operations in memory. */
const digestOf = (candidate: SeededScript): string =>
  createHash('sha1').update(JSON.stringify(candidate)).digest('base64');

const sizeOf = ({ nodes, schedule, script, stalls = false }: SeededScript): number =>
  nodes + schedule.length + script.operations.length + Number(stalls) + script.duration / 1e12;
