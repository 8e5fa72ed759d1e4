/** Adds the nodes' stacks to an outage or a hang of simulated Linux programs. Taking them ends a run, so it needs one of its own. */

import type { RunResult } from '../../core/model/finding.ts';
import type { History } from '../../core/model/types.ts';
import type { Anomaly } from '../../core/model/verdict.ts';
import type { TrialProbes } from '../../core/model/world.ts';
import { isHang } from '../../core/test/anomalies.ts';
import { boundedStacks } from '../../core/trace/fold-stacks.ts';
import type { StoppedRun } from '../../core/trace/inside.ts';
import type { NodeStacks } from '../../core/trace/stacks.ts';
import { isSameUntil, lookAt, momentOf } from '../../run/look.ts';

/** Only the earliest such anomaly gets them. It never rejects. */
export async function withHangStacks<Run extends RunResult & { readonly history: History }>(
  run: Run,
  repeat: (probes: TrialProbes) => Promise<unknown>,
): Promise<Run> {
  const { history, verdicts } = run;
  const timeOf = ({ at = history.endedAt }: Anomaly): number => at;
  const [hang] = verdicts
    .flatMap(({ anomalies }) => anomalies.filter(({ name }) => isHang(name)))
    .sort((a, b) => timeOf(a) - timeOf(b));
  if (hang === undefined || history.header.linux === undefined) return run;
  const at = momentOf(history, hang);
  const look = ({ soFar, nodes }: StoppedRun): NodeStacks[] | undefined =>
    isSameUntil(at, history, soFar) ? nodes.map((node) => boundedStacks(node.stacks())) : undefined;
  const stacks =
    (await lookAt(at, look, repeat).catch(() => undefined)) ??
    history.header.nodes.map((node) => ({ node, at, groups: [], missing: 'The run did not repeat up to that time.' }));
  const withStacks = (anomaly: Anomaly): Anomaly => (anomaly === hang ? { ...anomaly, stacks } : anomaly);
  return { ...run, verdicts: verdicts.map((one) => ({ ...one, anomalies: one.anomalies.map(withStacks) })) };
}
