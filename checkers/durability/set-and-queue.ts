/**
 * Jepsen's `set-full` and `total-queue` checkers: no element may be lost, and order does not matter.
 *
 * Stale reads are allowed: an element may be missing for a while if it is present in the end. The `set` and `queue` models
 * check linearizability instead.
 */

import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { withLossCount } from '../lib/losses.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { append } from '../models/collections.ts';
import { list } from '../models/model-adapter.ts';

const maxListed = 8;

const textOf = (value: Json): string => JSON.stringify(value);

/** Equal for equal values, like `textOf`. A number stands for itself, which is several times faster in a Map. */
type Element = number | string;
const elementOf = (value: Json): Element => (typeof value === 'number' ? value : textOf(value));

const anomaly = (name: string, because: string, element: Element, ...operations: readonly Operation[]): Anomaly => ({
  name,
  because,
  operations: operations.map(({ index }) => index),
  values: [JSON.parse(String(element)) as Json],
});

function verdictOf(name: string, counts: string, anomalies: readonly Anomaly[], elements: number): Verdict {
  if (anomalies.length === 0) return valid(name, `${counts}: nothing lost`);
  const found = anomalies.length === 1 ? '1 anomaly' : `${anomalies.length} anomalies`;
  const all = withLossCount(anomalies, { anomaly: 'lost-element', of: elements, noun: 'element' });
  return invalid(name, all.slice(0, maxListed), `${counts}: ${found}. ${anomalies[0]?.because}`);
}

/**
 * For each element, the read that began last decides. The element is stable if that read has it, and lost if that read lacks
 * it although it was acknowledged or read before the read began. Without any stable element the verdict is unknown.
 */
export const setFull = (): Checker => withProofs({ name: 'set-full', check: checkSet });

function checkSet({ operations }: History): Verdict {
  const adds = new Map<Element, Operation>();
  for (const add of operations) {
    if (add.action !== 'add') continue;
    // If an add was retried, the acknowledged attempt counts.
    if (adds.get(elementOf(add.input))?.completion.type !== 'ok') adds.set(elementOf(add.input), add);
  }
  const reads = operations
    .filter(({ action, completion }) => action === 'read' && completion.type === 'ok')
    .sort((a, b) => a.calledAt - b.calledAt);
  const last = reads.at(-1);
  if (last === undefined) return unknown('set-full', 'no read succeeded');

  const anomalies: Anomaly[] = [];
  /** For each element: the read with it that returned first, and the position of the last read with it. */
  const present = new Map<Element, { first: Operation; last: number }>();
  for (const [position, read] of reads.entries()) {
    for (const value of read.completion.type === 'ok' ? list(read.completion.output) : []) {
      const element = elementOf(value);
      const seen = present.get(element) ?? { first: read, last: -1 };
      if (seen.last === -1 && !adds.has(element)) {
        const because = `Unexpected element: operation ${read.index} read ${element}, which no client added.`;
        anomalies.push(anomaly('unexpected-element', because, element, read));
      } else if (seen.last === position) {
        const because = `Duplicate element: operation ${read.index} read ${element} more than once.`;
        anomalies.push(anomaly('duplicate-element', because, element, read));
      }
      if (returnOf(read) < returnOf(seen.first)) seen.first = read;
      if (seen.last === -1) present.set(element, seen);
      seen.last = position;
    }
  }
  // A read that returned before an add was called says nothing about that element.
  const latestReturnFrom = reads.map(returnOf);
  for (let at = reads.length - 2; at >= 0; at--) {
    latestReturnFrom[at] = Math.max(latestReturnFrom[at] as number, latestReturnFrom[at + 1] as number);
  }
  let stable = 0;
  for (const [element, add] of adds) {
    const seen = present.get(element);
    if (seen !== undefined && (latestReturnFrom[seen.last + 1] ?? -Infinity) < add.calledAt) {
      stable++;
      continue;
    }
    const proof = [add.completion.type === 'ok' ? add : undefined, seen?.first].find(
      (operation) => operation !== undefined && returnOf(operation) < last.calledAt,
    );
    if (proof === undefined) continue;
    const because = `Lost element: ${element} was ${proof === add ? 'added' : 'read'} by operation ${proof.index}, but is missing from the last read (operation ${last.index}).`;
    anomalies.push(anomaly('lost-element', because, element, ...new Set([add, proof, last])));
  }
  const counts = `${adds.size} elements added, ${reads.length} reads`;
  if (anomalies.length > 0 || stable > 0) return verdictOf('set-full', counts, anomalies, adds.size);
  return unknown('set-full', `${counts}: the last read has no element, and began before any add was acknowledged`);
}

const returnOf = ({ returnedAt }: Operation): number => returnedAt ?? Infinity;

/** Every acknowledged enqueue must be dequeued, so the history must end by draining the queue. */
export const totalQueue = (): Checker => withProofs({ name: 'total-queue', check: checkQueue });

function checkQueue({ operations }: History): Verdict {
  const enqueues = new Map<string, Operation[]>();
  const dequeues = new Map<string, Operation[]>();
  for (const operation of operations) {
    const { action, input, completion } = operation;
    if (action === 'enqueue') append(enqueues, textOf(input), operation);
    else if (action === 'dequeue' && completion.type === 'ok' && completion.output !== null)
      append(dequeues, textOf(completion.output), operation);
  }
  const anomalies: Anomaly[] = [];
  for (const [element, all] of dequeues) {
    if (enqueues.has(element)) continue;
    const because = `Unexpected element: ${element} was dequeued but never enqueued.`;
    anomalies.push(anomaly('unexpected-element', because, element, ...all.slice(0, 1)));
  }
  // A dequeue with an unknown outcome may have taken any element.
  const indefinite = operations.filter(({ action, completion }) => action === 'dequeue' && completion.type === 'info');
  let missing = 0;
  for (const [element, attempts] of enqueues) {
    const acknowledged = attempts.filter(({ completion }) => completion.type === 'ok');
    if (acknowledged.length <= (dequeues.get(element)?.length ?? 0) || ++missing <= indefinite.length) continue;
    const because = `Lost element: ${element} was enqueued but never dequeued.`;
    anomalies.push(anomaly('lost-element', because, element, ...acknowledged.slice(0, 1)));
  }
  const counts = `${enqueues.size} elements enqueued, ${dequeues.size} dequeued`;
  if (anomalies.length > 0 || missing === 0) return verdictOf('total-queue', counts, anomalies, enqueues.size);
  return unknown(
    'total-queue',
    `${counts}: ${missing} are missing, but dequeues with an unknown outcome may have taken them`,
  );
}
