/**
 * Checks that replicated sets converge, for the `broadcast` and `g-set` workloads: every acknowledged value ends up on every
 * node, and no node has a value that was never added.
 *
 * A value counts as missing only in a node's last final read, because it may still be in transit before that. A node without
 * a successful final read makes the verdict unknown.
 */

import type { History, Json, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { withLossCount } from '../lib/losses.ts';
import { unreadNodes, withEmptyReads } from '../lib/services.ts';
import { withProofs } from '../lib/with-proofs.ts';

const name = 'convergence';
/** Anomalies of one kind that are listed. The rest are only counted. */
const maxListed = 5;

export const convergence = (): Checker => withProofs({ name, check });

function check(history: History): Verdict {
  const operations = withEmptyReads(history, []);
  const adds = new Map<string, Operation>();
  for (const operation of operations) if (operation.action !== 'read') adds.set(textOf(operation.input), operation);
  const reads = operations.flatMap((operation): Read[] => {
    const { action, completion } = operation;
    if (action !== 'read' || completion.type !== 'ok' || !Array.isArray(completion.output)) return [];
    return [{ operation, values: completion.output.map(textOf) }];
  });
  const finalReads = new Map<NodeId, Read>();
  for (const read of reads) if (read.operation.phase === 'final') finalReads.set(read.operation.node, read);

  const missing = missingValues(adds, [...finalReads.values()]);
  const unexpected = unexpectedValues(adds, reads);
  const acknowledged = [...adds.values()].filter(({ completion }) => completion.type === 'ok').length;
  const silent = unreadNodes(history, finalReads);
  const text = `${acknowledged} acknowledged, ${missing.length} missing from final reads, ${unexpected.length} unexpected`;
  const anomalies = [...missing.slice(0, maxListed), ...unexpected.slice(0, maxListed)];
  const details = { acknowledged, missing: missing.length, strange: unexpected.length, silent };
  const loss = {
    anomaly: 'lost-write',
    lost: missing.filter((one) => one.name === 'lost-write').length,
    of: acknowledged,
    noun: 'acknowledged value',
  };
  if (anomalies.length > 0)
    return invalid(name, withLossCount(anomalies, loss), `${text}. ${anomalies[0]?.because}`, details);
  if (silent.length > 0) return unknown(name, `${text}; no final read from ${silent.join(', ')}`, details);
  if (acknowledged === 0) return unknown(name, 'nothing was acknowledged', details);
  return valid(name, text, details);
}

interface Read {
  readonly operation: Operation;
  readonly values: readonly string[];
}

const textOf = (value: Json): string => JSON.stringify(value);

function missingValues(adds: ReadonlyMap<string, Operation>, finalReads: readonly Read[]): Anomaly[] {
  const sets = finalReads.map(({ operation, values }) => ({ operation, values: new Set(values) }));
  return [...adds].flatMap(([value, { index, node, input, completion, returnedAt }]): Anomaly[] => {
    if (completion.type !== 'ok') return [];
    const lacking = sets.filter(({ values }) => !values.has(value)).map(({ operation }) => operation);
    if (lacking.length === 0) return [];
    const isLost = lacking.length === sets.length;
    const nodes = isLost ? 'every node' : lacking.map((read) => read.node).join(', ');
    return [
      {
        name: isLost ? 'lost-write' : 'not-converged',
        because: `${isLost ? 'Lost write' : 'Not converged'}: ${node} acknowledged ${value} (operation ${index}), but it is missing from the final read of ${nodes}.`,
        operations: [index, ...lacking.map((read) => read.index)],
        values: [input],
        ...defined({ at: returnedAt }),
      },
    ];
  });
}

/** Values that were read before any add of them, or that appear twice in one read. Each is reported once. */
export function unexpectedValues(adds: ReadonlyMap<string, Operation>, reads: readonly Read[]): Anomaly[] {
  const reported = new Set<string>();
  return reads.flatMap(({ operation, values }): Anomaly[] => {
    const { index, node, returnedAt } = operation;
    const seen = new Set<string>();
    return values.flatMap((value): Anomaly[] => {
      const isDuplicate = seen.has(value);
      seen.add(value);
      const add = adds.get(value);
      const isExplained = add !== undefined && add.completion.type !== 'fail' && add.calledAt <= (returnedAt ?? 0);
      if ((isExplained && !isDuplicate) || reported.has(value)) return [];
      reported.add(value);
      const evidence = { values: [JSON.parse(value) as Json], ...defined({ at: returnedAt }) };
      if (isDuplicate) {
        const because = `Duplicate write: ${node} returned ${value} more than once (operation ${index}).`;
        return [{ name: 'duplicated-write', because, operations: [index], ...evidence }];
      }
      const reason =
        add === undefined ? 'no client added it' : `its add (operation ${add.index}) failed or had not begun`;
      const because = `Phantom read: ${node} returned ${value} (operation ${index}), but ${reason}.`;
      return [
        { name: 'phantom-read', because, operations: add === undefined ? [index] : [index, add.index], ...evidence },
      ];
    });
  });
}
