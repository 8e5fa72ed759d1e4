/**
 * Compares the replicas of a system that applies writes in one order, for the `replicated-set` workload.
 *
 * The writes of the final phase are markers. A replica that has a marker has applied every earlier write, so it must have each
 * value that was acknowledged, or read at an up-to-date replica, before the marker was sent. A replica that has no marker is
 * behind or unreachable, and makes the verdict unknown.
 *
 * Anomalies: `diverged-replicas`, `lost-write`, `phantom-read`, `duplicated-write`.
 */

import { formatCount } from '../../harness/core/measure/format.ts';
import type { History, Json, NodeId, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { unexpectedValues } from '../consistency/convergence.ts';
import { withLossCount } from '../lib/losses.ts';
import { clientNodesOf } from '../lib/services.ts';
import { withProofs } from '../lib/with-proofs.ts';

const name = 'replicas';
/** Anomalies of one kind that are listed. The rest are only counted. */
const maxListed = 5;

export const replicas = (): Checker => withProofs({ name, check });

/** A final read that contains a marker. */
interface Snapshot {
  readonly read: Operation;
  readonly values: ReadonlySet<string>;
  /** The last marker that it contains. */
  readonly marker: Operation;
}

const textOf = (value: Json): string => JSON.stringify(value);
const isOk = ({ completion }: Operation): boolean => completion.type === 'ok';
const nodesOf = (snapshots: readonly Snapshot[]): string => snapshots.map(({ read }) => read.node).join(', ');

function check(history: History): Verdict {
  const { operations } = history;
  const nodes = clientNodesOf(history);
  const writes = operations.filter(({ action }) => action === 'add');
  const markers = writes.filter((write) => write.phase === 'final' && isOk(write));
  const reads = operations.flatMap((operation) => {
    const { action, completion } = operation;
    const isList = action === 'read' && completion.type === 'ok' && Array.isArray(completion.output);
    return isList ? [{ operation, values: (completion.output as readonly Json[]).map(textOf) }] : [];
  });
  const snapshots = reads.flatMap(({ operation: read, values }): Snapshot[] => {
    const marker = markers.findLast(({ input }) => values.includes(textOf(input)));
    return marker === undefined ? [] : [{ read, values: new Set(values), marker }];
  });
  const latest = nodes.flatMap((node) => snapshots.findLast(({ read }) => read.node === node) ?? []);
  const missing = writes.flatMap((write) => missingWrite(write, snapshots, latest));
  const unexpected = unexpectedValues(new Map(writes.map((write) => [textOf(write.input), write])), reads);

  const acknowledged = writes.filter(isOk).length - markers.length;
  const behind = nodes.filter((node) => !latest.some(({ read }) => read.node === node));
  const text = `${formatCount(acknowledged)} acknowledged, ${latest.length} of ${nodes.length} replicas compared, ${formatCount(missing.length)} missing`;
  const details = { acknowledged, missing: missing.length, unexpected: unexpected.length, behind };
  const anomalies = [...missing.slice(0, maxListed), ...unexpected.slice(0, maxListed)];
  const loss = {
    anomaly: 'lost-write',
    lost: missing.filter((one) => one.name === 'lost-write').length,
    of: writes.length,
    noun: 'write',
  };
  if (anomalies.length > 0)
    return invalid(name, withLossCount(anomalies, loss), `${text}. ${anomalies[0]?.because}`, details);
  if (markers.length === 0)
    return unknown(name, 'no replica was compared: no write succeeded after the faults', details);
  if (behind.length > 0) {
    const reasons = behind.map((node) => whyNotCompared(node, operations));
    return unknown(name, `${text}; ${reasons.join('; ')}`, details);
  }
  return acknowledged === 0 ? unknown(name, 'nothing was acknowledged', details) : valid(name, text, details);
}

function missingWrite(write: Operation, snapshots: readonly Snapshot[], latest: readonly Snapshot[]): Anomaly[] {
  const value = textOf(write.input);
  const firstRead = snapshots.find(({ values }) => values.has(value))?.read;
  const { returnedAt: committedBy } = (isOk(write) ? write : firstRead) ?? {};
  if (committedBy === undefined) return [];
  const lacking = latest.filter(({ values, marker }) => committedBy <= marker.calledAt && !values.has(value));
  if (lacking.length === 0) return [];
  const having = latest.filter(({ values }) => values.has(value));
  const outcome = `operation ${write.index}, ${isOk(write) ? `acknowledged by ${write.node}` : 'not acknowledged'}`;
  const because =
    having.length === 0
      ? `Lost write: ${value} (${outcome}) is missing at ${nodesOf(lacking)}, although later writes are there.`
      : `Diverged replicas: ${value} (${outcome}) is at ${nodesOf(having)} but not at ${nodesOf(lacking)}, although later writes are there.`;
  return [
    {
      name: having.length === 0 ? 'lost-write' : 'diverged-replicas',
      because,
      operations: [write.index, ...[...having.slice(0, 1), ...lacking].map(({ read }) => read.index)],
      values: [write.input],
      at: write.calledAt,
    },
  ];
}

function whyNotCompared(node: NodeId, operations: readonly Operation[]): string {
  const last = operations.findLast((read) => read.action === 'read' && read.node === node)?.completion;
  if (last === undefined) return `${node} was not read`;
  return last.type === 'ok' ? `${node} did not catch up` : `${node} could not be read (${last.error})`;
}
