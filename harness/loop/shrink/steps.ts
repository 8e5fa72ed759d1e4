/** The steps of shrinking. Each proposes smaller candidates, and the search keeps those that still fail. */
import type { Nanos, Operation, ScheduledFault, ScriptOperation, VariantSettings } from '../../core/model/types.ts';
import type { FullRunResult } from '../../run/run.ts';
import { minimize } from './minimize.ts';
import { drawnSettings, failedAt, type ScriptSetup, type SeededScript } from './seeded-script.ts';

export interface ShrinkState {
  readonly setup: ScriptSetup;
  readonly anomaly: string;
  /** The smallest failing candidate so far. */
  current(): SeededScript;
  /** Its run. */
  currentRun(): FullRunResult;
  /** How many other seeds a candidate gets if it does not fail on its own. */
  extraSeeds(): number;
  /** Runs a candidate. If it fails with the anomaly, it becomes the current one. */
  fails(candidate: SeededScript, extraSeeds?: number): Promise<boolean>;
}

export type Reduction = (search: ShrinkState) => Promise<unknown>;

export const removeStalls: Reduction = async ({ current, fails }) =>
  current().stalls === true && fails({ ...current(), stalls: false });

/** Resets the settings that the seed drew, except those that the failure needs. */
export const resetSettings: Reduction = async ({ setup, current, fails }) => {
  const { settings = setup.settings } = current();
  const drawn = drawnSettings(setup, settings);
  const reset = (kept: typeof drawn): VariantSettings =>
    Object.fromEntries(drawn.filter((entry) => !kept.includes(entry)));
  if (drawn.length > 0)
    await minimize(drawn, (kept) => fails({ ...current(), settings: { ...settings, ...reset(kept) } }));
};

export const removeFaults: Reduction = ({ current, fails }) =>
  minimize(current().schedule, (schedule) => fails({ ...current(), schedule }));

export const removeOperations: Reduction = ({ setup, current, fails }) => {
  const { operations } = current().script;
  const opening = operations.slice(0, openingOf(setup));
  return minimize(operations.slice(opening.length), (rest) => fails(withOperations(current(), [...opening, ...rest])));
};

/** How many operations at the start of a script must stay (`Workload.opening`). */
export const openingOf = ({ scenario, registries }: ScriptSetup): number =>
  registries.workloads[scenario.workload]?.opening ?? 0;

/** The operations that prove the anomaly, or those on their keys, are often enough. That removes hundreds of others at once. */
export const keepEvidence: Reduction = async ({ setup, anomaly, current, currentRun, fails }) => {
  const evidence = evidenceOf(currentRun(), anomaly);
  if (evidence.length === 0) return;
  const keys = new Set(evidence.map(({ key }) => key));
  const isEvidence = (operation: ScriptOperation): boolean => evidence.some((other) => isSame(operation, other));
  for (const keeps of [isEvidence, ({ key }: ScriptOperation) => keys.has(key)]) {
    const all = current().script.operations;
    const operations = all.filter((operation, index) => index < openingOf(setup) || keeps(operation));
    if (operations.length < all.length && (await fails(withOperations(current(), operations)))) return;
  }
};

/** Each run of a longer script is so slow that it is worth guessing at a large cut. */
const longScript = 300;

/** Drops the earlier operations and faults of a long script. It ends at its anomaly, whose cause is mostly recent. */
export const keepEnd: Reduction = async ({ setup, current, fails }) => {
  const { script, schedule } = current();
  if (script.operations.length < longScript) return;
  const opening = script.operations.slice(0, openingOf(setup));
  const rest = script.operations.slice(opening.length);
  for (let size = 8; size < rest.length / 2; size *= 4) {
    const kept = rest.slice(-size);
    const faults = schedule.filter(({ at, lasts }) => at + lasts >= (kept[0]?.at ?? 0));
    if (await fails({ ...withOperations(current(), [...opening, ...kept]), schedule: faults })) return;
  }
};

/** Ends the load earlier: first at the anomaly, then by bisection. Later faults and operations are dropped. */
export const shortenLoad: Reduction = async ({ anomaly, current, currentRun, extraSeeds, fails }) => {
  const duration = (): Nanos => current().script.duration;
  let end: Nanos = 0;
  while (end < duration()) {
    end = failedAt(currentRun(), anomaly) ?? Number.POSITIVE_INFINITY;
    if (end >= duration() || !(await fails(endedAt(current(), end), 0))) break;
  }
  // The run fails at its very end. Looking for an earlier failure pays off only in the second pass, when runs are short.
  if (end === duration() && extraSeeds() === 0) return;
  for (let step = duration() / 2; step > Math.max(duration() / 16, minStep);) {
    const shorter = Math.round(duration() - step);
    if (shorter <= 0 || !(await fails(endedAt(current(), shorter), 0))) step /= 2;
  }
};

/** Without a minimum, a run that fails at any length would be halved forever. */
const minStep: Nanos = 1_000_000;

export const removeNodes: Reduction = async ({ setup, current, fails }) => {
  for (let nodes = 1; nodes < current().nodes; nodes++) {
    const names = Object.keys(setup.target.roles(nodes));
    const operations = current().script.operations.map((operation) => {
      const { node, ...unbound } = operation;
      return node === undefined || names.includes(node) ? operation : unbound;
    });
    if (await fails({ ...withOperations(current(), operations), nodes })) return;
  }
};

export const shortenFaults: Reduction = async ({ current, fails }) => {
  for (let index = 0; index < current().schedule.length; index++) {
    for (const share of [0.25, 0.5]) {
      const fault = current().schedule[index] as ScheduledFault;
      const lasts = Math.round(fault.lasts * share);
      if (await fails({ ...current(), schedule: current().schedule.with(index, { ...fault, lasts }) }, 0)) break;
    }
  }
};

export function endedAt(seeded: SeededScript, duration: Nanos): SeededScript {
  const schedule = seeded.schedule
    .filter(({ at }) => at < duration)
    .map((fault) => ({ ...fault, lasts: Math.min(fault.lasts, duration - fault.at) }));
  const operations = seeded.script.operations.filter(({ at, phase }) => phase === 'final' || at < duration);
  return { ...seeded, schedule, script: { ...seeded.script, duration, operations } };
}

export const withOperations = (seeded: SeededScript, operations: readonly ScriptOperation[]): SeededScript => ({
  ...seeded,
  script: { ...seeded.script, operations },
});

const evidenceOf = ({ verdicts, history }: FullRunResult, anomaly: string): readonly Operation[] =>
  verdicts
    .flatMap(({ anomalies }) => anomalies)
    .filter(({ name }) => name === anomaly)
    .flatMap(({ operations }) => operations.flatMap((index) => history.operations[index] ?? []));

const isSame = (a: ScriptOperation, b: Operation): boolean =>
  a.process === b.process && a.action === b.action && a.key === b.key && a.input === b.input;
