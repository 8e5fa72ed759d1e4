/** Keeps the execution in which a service broke a rule. The repetition that records its details may take another course. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addCaveats } from '../../core/faults/caveats.ts';
import type { RunResult } from '../../core/model/finding.ts';
import { type NodeId, unmaskedCpu } from '../../core/model/types.ts';
import { seedText } from '../../core/util/random.ts';
import { listLogs, logsName, type RunStore } from '../../histories/store.ts';

export interface Execution {
  /** With its history. */
  readonly run: RunResult;
  /** The end of each node's output, masked. */
  readonly logs?: Readonly<Record<NodeId, string>>;
}

/** @param history the name of the history in the store */
export function writeLogs(store: RunStore, history: string, logs: Execution['logs'] = {}): void {
  for (const [node, text] of Object.entries(logs))
    store.write(() => writeFileSync(join(store.folder, `${logsName(history)}.${node}.log`), text));
}

/** Removes the logs and the trace that another execution has left beside a history of this run. */
export function removeLogs({ folder }: RunStore, history: string): void {
  const { logs = {}, traceFile } = listLogs(folder, history, []);
  for (const name of [...Object.values(logs), traceFile ?? []].flat()) rmSync(join(folder, name), { force: true });
}

/** The hash of a run covers its events, but not what a client has made of an answer. So two runs with one hash can still differ. */
export function differenceInVerdicts(first: RunResult, second: RunResult): string | undefined {
  const isSame = first.anomalies.join() === second.anomalies.join();
  return isSame ? undefined : 'the run is not deterministic; it had the same events twice, but other results';
}

/** A violation stays a violation, and says that its replay may take another course. */
export function asUnrepeatable<Run extends RunResult>(run: Run, difference: string): Run {
  if (run.unrepeatable !== undefined) return run;
  const remarked = (text: string): string => `${text.replace(/\.?$/, '.')} It may not replay: ${difference}.`;
  const verdicts = run.verdicts.map((verdict) => ({
    ...verdict,
    anomalies: verdict.anomalies.map((anomaly) => ({ ...anomaly, because: remarked(anomaly.because) })),
  }));
  return { ...run, verdicts, unrepeatable: difference };
}

const ofProcessor =
  'a run did not repeat, so a failure might not replay: this processor cannot hide `rdrand`, from which a program may take random numbers';

/**
 * A run without a violation that does not repeat, if the host can explain that. Its verdicts stand, because they are about what
 * happened in it. On any other host it shows a fault of the simulator or the config.
 */
export function asUnrepeatedOnThisHost<Run extends RunResult>(run: Run, difference: string): Run | undefined {
  if (!run.history?.header.linux?.cpuFeatures.endsWith(unmaskedCpu)) return undefined;
  return { ...run, verdicts: addCaveats(run.verdicts, [ofProcessor]), unrepeatable: difference };
}

const whyUnrepeatable =
  'That is no fault of the service: the cause is a gap of the simulator, `rdrand` on a processor that cannot hide it, or state that outlives a run, as in `globalThis` or an addon.';

/** The error for a run of a service that has passed, but does not repeat. It has no replay command. */
export const describeUnrepeatable = (difference: string): string =>
  `${difference}. This run cannot be replayed or shrunk. ${whyUnrepeatable} Test the service on containers, or remove that state.`;

/** What a search says about such a trial. Its passes stand, because each execution was checked. */
export const unrepeatedTrial = (seed: number, difference: string): string =>
  `a failure might not replay, because the trial with seed ${seedText(seed)} did not repeat (${difference}). ${whyUnrepeatable.slice(0, -1)}`;
