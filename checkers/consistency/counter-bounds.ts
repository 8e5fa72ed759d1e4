/**
 * Jepsen's `counter` checker: each read must lie between the sum of the adds acknowledged before it began and the sum of the
 * adds attempted before it returned. This is weaker than linearizability, because reads need not agree on an order of the adds.
 *
 * Jepsen allows only increments. Here a decrement moves the lower bound when it is attempted and the upper bound when it is
 * acknowledged.
 */

import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { prefixLength } from '../models/collections.ts';

const name = 'counter-bounds';
const maxListed = 8;

export const counterBounds = (): Checker => withProofs({ name, check });

function check({ operations }: History): Verdict {
  const adds = operations.filter(({ action, completion }) => action === 'add' && completion.type !== 'fail');
  const malformed = adds.find((add) => Number.isNaN(amountOf(add)));
  if (malformed !== undefined) return unknown(name, `operation ${malformed.index} adds a value that is not a number`);
  const acknowledged = adds.filter(({ completion }) => completion.type === 'ok');
  const attemptedBy = runningSums(adds, ({ calledAt }) => calledAt, true);
  const acknowledgedBefore = runningSums(acknowledged, ({ returnedAt }) => returnedAt ?? Infinity, false);
  const anomalies: Anomaly[] = [];
  let reads = 0;
  for (const { index, action, completion, calledAt, returnedAt = Infinity } of operations) {
    if (action !== 'read' || completion.type !== 'ok') continue;
    reads++;
    const [certain, possible] = [acknowledgedBefore(calledAt), attemptedBy(returnedAt)];
    const [lower, upper] = [certain.up + possible.down, possible.up + certain.down];
    const value = Number(completion.output);
    if (value >= lower && value <= upper) continue;
    const because = `Read out of bounds: operation ${index} read ${JSON.stringify(completion.output)}, but the counter was between ${lower} and ${upper}.`;
    anomalies.push({ name: 'read-out-of-bounds', because, operations: [index], values: [completion.output] });
  }
  if (reads === 0) return unknown(name, 'the counter was never read');
  const counts = `${adds.length} adds, ${reads} reads`;
  if (anomalies.length === 0) return valid(name, `${counts}: every read is within its bounds`);
  const summary = `${counts}: ${anomalies.length} out of bounds. ${anomalies[0]?.because}`;
  return invalid(name, anomalies.slice(0, maxListed), summary);
}

const amountOf = ({ input }: Operation): number => Number(input ?? 1);

interface Sums {
  readonly up: number;
  readonly down: number;
}

/** Returns a lookup of the sums of the increments and of the decrements up to a time. */
function runningSums(adds: readonly Operation[], timeOf: (add: Operation) => Nanos, inclusive: boolean) {
  const sorted = adds.toSorted((a, b) => timeOf(a) - timeOf(b));
  const sums: Sums[] = [{ up: 0, down: 0 }];
  for (const amount of sorted.map(amountOf)) {
    const { up, down } = sums.at(-1) as Sums;
    sums.push({ up: up + Math.max(0, amount), down: down + Math.min(0, amount) });
  }
  return (time: Nanos): Sums =>
    sums[prefixLength(sorted, (add) => timeOf(add) < time || (inclusive && timeOf(add) === time))] as Sums;
}
