/** Merges what the shards of a test of points have tried. Each lists its own points, and has observed the same system. */

import type { Json, JsonObject } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { RunResult, TestResult } from '../../targets/catalogue/results.ts';

export function mergeSweeps(sweeps: readonly NonNullable<TestResult['sweep']>[]): TestResult['sweep'] {
  const [first] = sweeps;
  return (
    first && {
      ...first,
      partial: sweeps.some(({ partial }) => partial),
      ...(sweeps.some(({ doubts }) => doubts) && { doubts: sweeps.flatMap(({ doubts = [] }) => doubts) }),
      ...(sweeps.some(({ hasUnplanned }) => hasUnplanned) && { hasUnplanned: true }),
      points: sweeps.flatMap(({ points }) => points),
      // A shard whose service did not start has no account.
      account: sweeps.find(({ account }) => account.length > 0)?.account ?? [],
      notes: [...new Set(sweeps.flatMap(({ notes }) => notes))],
      details: sweeps.map(({ details }) => details).reduce(mergeDetails),
      runs: withEachFindingOnce(sweeps.flatMap(({ runs }) => runs)),
    }
  );
}

/** Lists, such as the suspicions, are joined. Any other figure is that of the first shard that has it. */
function mergeDetails(first: JsonObject, second: JsonObject): JsonObject {
  const merged = (a: Json, b: Json | undefined): Json => {
    if (Array.isArray(a) && Array.isArray(b))
      return groupsOf<Json>([...a, ...b], (item) => JSON.stringify(item)).map(([item]) => item);
    return isObject(a) && isObject(b) ? mergeDetails(a, b) : a;
  };
  const entries = Object.entries(first).map(([name, value = null]) => [name, merged(value, second[name])]);
  return { ...second, ...Object.fromEntries(entries) };
}

const isObject = (value: Json | undefined): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const anomaliesOf = ({ verdicts }: RunResult): Anomaly[] => verdicts.flatMap(({ anomalies }) => anomalies);

/** As on a single machine, a finding has one example. Its sentence names the points at which other shards found it. */
function withEachFindingOnce(runs: readonly RunResult[]): RunResult[] {
  const all = runs.flatMap(anomaliesOf);
  const once = (anomaly: Anomaly): Anomaly[] => {
    if (anomaly.id === undefined) return [anomaly];
    const [example, ...repeats] = all.filter(({ id }) => id === anomaly.id);
    if (example !== anomaly) return [];
    const points = repeats.flatMap(({ point }) => point ?? []).join(', ');
    return [points === '' ? anomaly : { ...anomaly, because: `${anomaly.because} It was also found at ${points}.` }];
  };
  return runs
    .map((run) => ({
      ...run,
      verdicts: run.verdicts.map((one) => ({ ...one, anomalies: one.anomalies.flatMap(once) })),
    }))
    .filter((run) => run.anomalies.length === 0 || anomaliesOf(run).length > 0);
}
