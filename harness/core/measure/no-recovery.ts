/** Turns the notes of the recovery check (`harness/run/recovery`) into anomalies. */

import { identityOfCrash } from '../exemptions/fatal-exits.ts';
import { effectIn, onlyReads } from '../model/effects.ts';
import {
  type History,
  type JsonObject,
  type NodeId,
  type NoRecovery,
  noRecoveryNote,
  type Operation,
  type Requests,
} from '../model/types.ts';
import type { Anomaly } from '../model/verdict.ts';
import { counted, formatCount, formatDuration, truncate } from './format.ts';
import { hasErrorKind, isOk, succeeded } from './outcomes.ts';
import { injectedFaults, lastHealAt } from './phases.ts';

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
  const at = lastHealAt(history);
  const hadFault = injectedFaults(history).length > 0;
  const [name, title] = hadFault ? ['no-recovery', 'No recovery'] : ['unavailable', 'Unavailable'];
  const place = nodes.length === 1 ? `on ${nodes[0]}` : 'on any node';
  const faults = hadFault ? `The last fault was healed at ${formatDuration(at)}` : 'There was no fault';
  if ('down' in failure) {
    const because = `${title}: ${nodes[0]} ${failure.down}. ${faults}.`;
    return {
      name,
      because,
      operations: [],
      at,
      ...(failure.signature !== undefined && identityOfCrash(failure.signature)),
    };
  }
  if ('work' in failure) {
    const because = `${title}: ${failure.work} did not resume ${place}. ${faults}, and the load was resumed for ${formatDuration(waited)} after the final reads.`;
    return { name, because, operations: [], at };
  }
  const { attempts } = failure;
  const isConflict = failure.error === 'precondition';
  const error = isConflict ? 'refused as a conflict, such as HTTP 409' : failure.error;
  const calls = operationsOf(failure, history.operations);
  const lastSuccess = Math.max(0, calls.findLastIndex(isConflict ? isOk : succeeded));
  return {
    name,
    because: `${title}: ${describe(failure)} no longer succeeds ${place} (${differingErrors(calls.slice(lastSuccess + 1)) ?? error}). ${faults}, and at the end all ${formatCount(attempts)} attempts failed, for ${formatDuration(waited)}.${lossOfAll(history)}`,
    operations: calls.slice(lastSuccess, lastSuccess + 1 + citedFailures).map(({ index }) => index),
    at: hadFault ? at : history.endedAt,
  };
}

/** A service that has lost its stream or its table answers with errors, so no read shows what is missing. */
function lossOfAll(history: History): string {
  const healedAt = lastHealAt(history);
  const reads = history.operations.filter((one) => one.calledAt >= healedAt && onlyReads({}, one));
  const isRefusal = ({ completion }: Operation): boolean =>
    !hasErrorKind(completion, 'timeout') && !hasErrorKind(completion, 'unreachable');
  const writes = history.operations.filter((one) => isOk(one) && effectIn({}, one) === 'write').length;
  if (healedAt === 0 || writes === 0 || reads.some(isOk) || !reads.some(isRefusal)) return '';
  return ` Each read since then has failed, so all of the data may be lost (${counted(writes, 'acknowledged write')}).`;
}

/** Gives each node's last error, unless they are the same. The refusals of followers would outnumber the error of their leader. */
function differingErrors(attempts: readonly Operation[]): string | undefined {
  const errors = new Map<NodeId, string>();
  for (const { node, completion, returnedAt } of attempts) {
    if (completion.type !== 'ok' && returnedAt !== undefined) errors.set(node, truncate(completion.error, 80));
  }
  if (new Set(errors.values()).size < 2) return undefined;
  return [...errors]
    .sort()
    .map(([node, error]) => `${node}: ${error}`)
    .join('; ');
}

function describe({ action, key, route, writes }: Requests): string {
  if (writes) return `a \`${action}\` that writes`;
  if (route !== undefined) return `\`${action}\` with \`${route.field}: ${route.value}\``;
  return key === undefined ? `\`${action}\`` : `\`${action}\` of the key \`${key}\``;
}

/** The operations that sent these requests to one of `nodes`. */
export const operationsOf = (
  { action, key, route, writes, nodes }: Requests & { readonly nodes: readonly NodeId[] },
  operations: readonly Operation[],
): Operation[] =>
  operations.filter(
    (operation) =>
      operation.action === action &&
      nodes.includes(operation.node) &&
      (writes === undefined || !onlyReads({}, operation)) &&
      (key === undefined || operation.key === key) &&
      (route === undefined || routeOf(operation, route.field) === route.value),
  );

export function routeOf({ input }: Operation, field: string): string | undefined {
  const value = (input as JsonObject | null | undefined)?.[field];
  return typeof value === 'string' ? value : undefined;
}
