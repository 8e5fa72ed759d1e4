/** Turns the notes of the recovery check (`harness/run/recovery/final-check.ts`) into anomalies. */
import { type History, type NoRecovery, noRecoveryNote } from '../model/types.ts';
import type { Anomaly } from '../model/verdict.ts';
import { formatCount, formatDuration } from './format.ts';
import { succeeded } from './outcomes.ts';
import { lastHealAt } from './phases.ts';

export const recoveryAnomalies = (history: History): Anomaly[] =>
  history.events
    .filter(({ kind, name }) => kind === 'note' && name === noRecoveryNote)
    .map(({ data }) => anomalyOf(data as NoRecovery, history));

/** The limit is the user's own, or no busy host can have slowed the system down. */
export const isRecoveryLimitFirm = ({ header }: History): boolean =>
  header.world === 'sim' || header.load?.recoverWithin !== undefined;

/** How many of the failures that followed the last success an anomaly cites. */
const citedFailures = 5;

function anomalyOf(failure: NoRecovery, history: History): Anomaly {
  const { nodes, waited } = failure;
  const name = 'no-recovery';
  const at = lastHealAt(history);
  const place = nodes.length === 1 ? `on ${nodes[0]}` : 'on any node';
  const context = `The last fault was healed at ${formatDuration(at)}, and the load was resumed for ${formatDuration(waited)} after the final reads`;
  if ('work' in failure) {
    const because = `No recovery: ${failure.work} did not resume ${place}. ${context}.`;
    return { name, because, operations: [], at };
  }
  const { action, key, attempts, error } = failure;
  const calls = history.operations.filter(
    (call) => call.action === action && nodes.includes(call.node) && (key === undefined || call.key === key),
  );
  const what = key === undefined ? `\`${action}\`` : `\`${action}\` of the key \`${key}\``;
  const lastSuccess = Math.max(0, calls.findLastIndex(succeeded));
  return {
    name,
    because: `No recovery: ${what} no longer succeeds ${place} (${error}). ${context}: all ${formatCount(attempts)} attempts failed.`,
    operations: calls.slice(lastSuccess, lastSuccess + 1 + citedFailures).map(({ index }) => index),
    at,
  };
}
