/**
 * Sets and queues of which nothing may be lost, whatever the order: Jepsen's `set-full` and `total-queue`.
 *
 * What is late is not lost. An element may be missing from reads for a while, as long as it is there in the
 * end; who wants more asks for the linearizable `set` or `queue`.
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { list } from '../models/model-adapter.ts';

const told = 8;

const textOf = (value: Json): string => JSON.stringify(value);

const anomaly = (name: string, because: string, ...operations: readonly (Operation | undefined)[]): Anomaly => ({
  name,
  because,
  operations: operations.flatMap((operation) => (operation === undefined ? [] : [operation.index])),
});

function concluded(name: string, text: string, anomalies: readonly Anomaly[]): Verdict {
  if (anomalies.length === 0) return valid(name, text);
  return invalid(name, anomalies.slice(0, told), `${text}: ${anomalies.length} wrong. ${anomalies[0]?.because}`);
}

export const setFull = (): Checker => ({ name: 'set-full', check: judgeSet });

function judgeSet({ operations }: History): Verdict {
  const adds = new Map<string, Operation>();
  for (const add of operations) {
    const known = adds.get(textOf(add.input));
    // Of several attempts the one that was acknowledged counts.
    if (add.action === 'add' && known?.completion.type !== 'ok') adds.set(textOf(add.input), add);
  }
  const reads = operations
    .filter(({ action, completion }) => action === 'read' && completion.type === 'ok')
    .map((read) => ({ read, elements: read.completion.type === 'ok' ? list(read.completion.output).map(textOf) : [] }))
    .sort((a, b) => a.read.calledAt - b.read.calledAt);
  if (reads.length === 0) return unknown('set-full', 'nobody read the set');

  const anomalies: Anomaly[] = [];
  const present = new Map<string, { first: Operation; last: number }>();
  for (const [place, { read, elements }] of reads.entries()) {
    const own = new Set(elements);
    for (const element of own) {
      const seen = present.get(element);
      if (seen !== undefined) seen.last = place;
      else present.set(element, { first: read, last: place });
      if (adds.has(element)) continue;
      anomalies.push(
        anomaly('unexpected-element', `Operation ${read.index} read ${element}, which nobody added.`, read),
      );
    }
    if (own.size < elements.length) {
      const twice = elements.find((element, at) => elements.indexOf(element) !== at);
      anomalies.push(anomaly('duplicate-element', `Operation ${read.index} read ${twice} twice.`, read));
    }
  }
  const last = reads.at(-1)?.read;
  for (const [element, add] of adds) {
    const seen = present.get(element);
    const acknowledged = add.completion.type === 'ok' ? (add.returnedAt ?? Infinity) : Infinity;
    const known = Math.min(acknowledged, seen?.first.returnedAt ?? Infinity);
    if (last === undefined || seen?.last === reads.length - 1 || last.calledAt <= known) continue;
    // Whoever read at the same time may have looked before.
    const latest = seen === undefined ? undefined : reads[seen.last]?.read;
    if (latest !== undefined && (latest.returnedAt ?? Infinity) > last.calledAt) continue;
    const because = `${element} was there after operation ${(latest ?? add).index}, and operation ${last.index} no longer read it.`;
    anomalies.push(anomaly('lost-element', because, add, last));
  }
  return concluded(
    'set-full',
    `${adds.size} elements added, ${reads.length} reads: nothing lost in the end`,
    anomalies,
  );
}

export const totalQueue = (): Checker => ({ name: 'total-queue', check: judgeQueue });

function judgeQueue({ operations }: History): Verdict {
  const attempts = new Map<string, Operation[]>();
  const taken = new Map<string, Operation[]>();
  const put = (into: Map<string, Operation[]>, element: Json, operation: Operation): void => {
    const text = textOf(element);
    into.set(text, [...(into.get(text) ?? []), operation]);
  };
  for (const operation of operations) {
    const { action, input, completion } = operation;
    if (action === 'enqueue') put(attempts, input, operation);
    else if (completion.type === 'ok' && completion.output !== null) put(taken, completion.output, operation);
  }
  const anomalies: Anomaly[] = [];
  for (const [element, [first]] of taken) {
    if (attempts.has(element)) continue;
    anomalies.push(anomaly('unexpected-element', `${element} was dequeued, and nobody had enqueued it.`, first));
  }
  // A dequeue without an answer may have taken any element.
  let open = operations.filter(({ action, completion }) => action === 'dequeue' && completion.type === 'info').length;
  let missing = 0;
  for (const [element, all] of attempts) {
    const sure = all.filter(({ completion }) => completion.type === 'ok');
    if (sure.length <= (taken.get(element)?.length ?? 0)) continue;
    missing++;
    if (open-- > 0) continue;
    anomalies.push(anomaly('lost-element', `${element} was enqueued and never dequeued.`, sure[0]));
  }
  const text = `${attempts.size} elements enqueued, ${taken.size} dequeued`;
  if (anomalies.length === 0 && missing > 0) {
    return unknown('total-queue', `${text}: ${missing} are missing, and as many dequeues had no answer`);
  }
  return concluded('total-queue', `${text}: nothing lost`, anomalies);
}
