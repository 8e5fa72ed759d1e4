/**
 * Checks that replicated registers converge: after all faults are healed, every node returns the same value for a key, and
 * a key that was written is not empty. A store that keeps concurrent writes returns a list of siblings, in any order.
 *
 * A write that is still pending may take effect between two final reads. A difference that only such a write explains makes
 * the verdict unknown.
 */

import { counted } from '../../harness/core/measure/format.ts';
import type { History, Json, NodeId, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { withLossCount } from '../lib/losses.ts';
import { clientNodesOf } from '../lib/services.ts';
import { append } from '../models/collections.ts';
import { byKey } from './weak-consistency.ts';

const name = 'agreement';

export const agreement = (): Checker => ({ name, check });

function check(history: History): Verdict {
  const nodes = clientNodesOf(history);
  const anomalies: Anomaly[] = [];
  let [checked, unread, unsettled] = [0, 0, 0];
  for (const group of byKey(history.operations)) {
    const reads = finalReads(group);
    if (reads.length < Math.min(2, nodes.length)) {
      unread++;
      continue;
    }
    checked++;
    const from = Math.min(...reads.map(({ calledAt }) => calledAt));
    const pending = new Set(group.filter((write) => isPending(write, from)).map(writtenBy));
    const settled = reads.filter((read) => !siblings(read).some((value) => pending.has(value)));
    if (nodesByResult(settled).size > 1) anomalies.push(disagreement(settled));
    else if (nodesByResult(reads).size > 1) unsettled++;
    else anomalies.push(...lostWrite(group, reads, from));
  }
  const text = `${counted(checked, 'key')} compared across nodes in the final reads, ${anomalies.length} wrong`;
  const loss = { anomaly: 'lost-write', of: checked, noun: 'key' };
  if (anomalies.length > 0) return invalid(name, withLossCount(anomalies, loss), `${text}. ${anomalies[0]?.because}`);
  if (checked === 0 || unread > 0)
    return unknown(name, `${text}; fewer than two nodes answered for ${counted(unread, 'key')}`);
  if (unsettled > 0) return unknown(name, `${text}; ${unsettled} were still being written`);
  return valid(name, text);
}

/** The last successful final read of each node. */
function finalReads(operations: readonly Operation[]): readonly Operation[] {
  const byNode = new Map<NodeId, Operation>();
  for (const operation of operations) {
    const { action, phase, completion, node } = operation;
    if (action === 'read' && phase === 'final' && completion.type === 'ok') byNode.set(node, operation);
  }
  return [...byNode.values()];
}

const isPending = ({ action, completion, returnedAt = Number.POSITIVE_INFINITY }: Operation, at: number): boolean =>
  action !== 'read' && completion.type !== 'fail' && (completion.type === 'info' || returnedAt > at);

const writtenValue = ({ action, input }: Operation): Json =>
  action === 'cas' && Array.isArray(input) ? input[1] : input;
const writtenBy = (write: Operation): string => JSON.stringify(writtenValue(write));

function nodesByResult(reads: readonly Operation[]): ReadonlyMap<string, readonly NodeId[]> {
  const results = new Map<string, NodeId[]>();
  for (const read of reads) {
    const values = siblings(read);
    append(results, Array.isArray(outputOf(read)) ? `[${values.join(', ')}]` : (values[0] ?? 'null'), read.node);
  }
  return results;
}

const outputOf = ({ completion }: Operation): Json => (completion.type === 'ok' ? completion.output : null);

function valuesOf(read: Operation): readonly Json[] {
  const output = outputOf(read);
  return output === null ? [] : Array.isArray(output) ? output : [output];
}

/** The values that a read returned, as sorted JSON text. */
const siblings = (read: Operation): readonly string[] =>
  valuesOf(read)
    .map((value) => JSON.stringify(value))
    .sort();

function disagreement(reads: readonly Operation[]): Anomaly {
  const sides = [...nodesByResult(reads)].map(([text, nodes]) => `${nodes.join(', ')}: ${text}`).join('; ');
  return {
    name: 'not-converged',
    because: `Not converged: the final reads of ${reads[0]?.key ?? 'the register'} differ (${sides}).`,
    operations: reads.map(({ index }) => index),
    values: [...new Set(reads.flatMap(valuesOf))],
  };
}

function lostWrite(operations: readonly Operation[], reads: readonly Operation[], from: number): readonly Anomaly[] {
  const write = operations.find(
    ({ action, completion, returnedAt = Number.POSITIVE_INFINITY }) =>
      action !== 'read' && completion.type === 'ok' && returnedAt <= from,
  );
  if (write === undefined || writtenBy(write) === 'null' || reads.some((read) => siblings(read).length > 0)) return [];
  return [
    {
      name: 'lost-write',
      because: `Lost write: operation ${write.index} wrote ${writtenBy(write)} to ${write.key ?? 'the register'}, but the final reads found it empty on every node.`,
      operations: [write.index, ...reads.map(({ index }) => index)],
      values: [writtenValue(write)],
    },
  ];
}
