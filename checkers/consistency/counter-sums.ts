/**
 * Checks that replicated counters converge, for the `g-counter` and `pn-counter` workloads: the final read of each node must be
 * a possible sum of the adds.
 *
 * Adds with an unknown outcome make several sums possible. All of them are enumerated, so a final value between the bounds can
 * still be wrong. Earlier reads may lack any add, so they are only compared with the bounds.
 */

import { sumBy } from 'es-toolkit';
import type { History, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { unreadNodes, withEmptyReads } from '../lib/services.ts';
import { withProofs } from '../lib/with-proofs.ts';

const name = 'counter-sums';
const maxListed = 5;

export const counterSums = (): Checker => withProofs({ name, check });

function check(history: History): Verdict {
  const operations = withEmptyReads(history, 0);
  const adds = operations.filter(({ action, completion }) => action === 'add' && completion.type !== 'fail');
  const reads = operations.filter(({ action, completion }) => action === 'read' && completion.type === 'ok');
  const finalReads = new Map<NodeId, Operation>();
  for (const read of reads) if (read.phase === 'final') finalReads.set(read.node, read);

  const certain = sumBy(
    adds.filter(({ completion }) => completion.type === 'ok'),
    (add) => amountOf(add),
  );
  const indefinite = adds.filter(({ completion }) => completion.type === 'info').map(amountOf);
  const sums = possibleSums(certain, indefinite);
  const expected = describeSums(sums);
  const wrong = [...finalReads.values()]
    .filter((read) => !sums.has(valueRead(read)))
    .map((read) => anomaly('wrong-sum', 'Wrong sum', read, `in its final read, but the adds sum to ${expected}`));
  const anomalies = [...wrong.slice(0, maxListed), ...outOfBounds(reads, adds).slice(0, maxListed)];
  const silent = unreadNodes(history, finalReads);
  const text = `${adds.length} adds, ${indefinite.length} with unknown outcome; expected final value: ${expected}`;
  const details = { additions: adds.length, open: indefinite.length, certain, reads: reads.length, silent };
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`, details);
  if (silent.length > 0) return unknown(name, `${text}; no final read from ${silent.join(', ')}`, details);
  return valid(name, text, details);
}

const amountOf = ({ input }: Operation): number => (typeof input === 'number' ? input : 0);
const valueRead = ({ completion }: Operation): number =>
  completion.type === 'ok' && typeof completion.output === 'number' ? completion.output : Number.NaN;

/** The certain sum plus every subset of the indefinite amounts. */
function possibleSums(certain: number, indefinite: readonly number[]): ReadonlySet<number> {
  const sums = new Set([certain]);
  for (const amount of indefinite) for (const sum of [...sums]) sums.add(sum + amount);
  return sums;
}

/** Finds the reads outside the sums of the adds that had begun when they returned. */
function outOfBounds(reads: readonly Operation[], adds: readonly Operation[]): Anomaly[] {
  const endOf = ({ returnedAt = 0 }: Operation): number => returnedAt;
  const notBegun = adds.toSorted((a, b) => b.calledAt - a.calledAt);
  const found = new Map<Operation, Anomaly>();
  let lower = 0;
  let upper = 0;
  for (const read of reads.toSorted((a, b) => endOf(a) - endOf(b))) {
    while ((notBegun.at(-1)?.calledAt ?? Number.POSITIVE_INFINITY) <= endOf(read)) {
      const amount = amountOf(notBegun.pop() as Operation);
      lower += Math.min(0, amount);
      upper += Math.max(0, amount);
    }
    const value = valueRead(read);
    if (value >= lower && value <= upper) continue;
    found.set(
      read,
      anomaly('impossible-sum', 'Impossible sum', read, `when the adds allowed only ${lower} to ${upper}`),
    );
  }
  return reads.flatMap((read) => found.get(read) ?? []);
}

const anomaly = (kind: string, title: string, read: Operation, limit: string): Anomaly => ({
  name: kind,
  because: `${title}: ${read.node} returned ${valueRead(read)} (operation ${read.index}) ${limit}.`,
  operations: [read.index],
  values: read.completion.type === 'ok' ? [read.completion.output] : [],
  ...defined({ at: read.returnedAt }),
});

function describeSums(sums: ReadonlySet<number>): string {
  const sorted = [...sums].sort((a, b) => a - b);
  return sorted.length <= 3
    ? sorted.join(' or ')
    : `one of ${sorted.length} values from ${sorted[0]} to ${sorted.at(-1)}`;
}
