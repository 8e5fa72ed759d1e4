/** The rule for a queue whose only consumer is the client, with `take`. */
import { counted } from '../../../../harness/core/measure/format.ts';
import type { History, Operation } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { endOf, isOk, successesOf } from '../../parts/history.ts';
import type { Promises } from '../options.ts';

const name = 'takes';

export const takes = (promises: Promises): Checker => ({
  name,
  check(history) {
    const taken = takenIn(history);
    const anomalies = [
      ...taken.flatMap((take) => wrongTake(history, take, promises) ?? []),
      ...losses(history, promises),
    ];
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    return taken.length === 0
      ? abstained(name, 'no event was taken')
      : valid(name, `\`take\` returned ${counted(taken.length, 'event')}`);
  },
});

/** The acknowledged events that `take` has yet to return. Each one with an unknown outcome may have removed an earlier event. */
export function owedEvents(history: History): Operation[] {
  const taken = new Set(takenIn(history).map(({ completion }) => completion.output));
  const owed: Operation[] = [];
  for (const one of history.operations) {
    if (one.action === 'publish' && isOk(one) && !taken.has(one.input)) owed.push(one);
    if (one.action === 'take' && one.completion.type === 'info') owed.shift();
  }
  return owed;
}

const takenIn = (history: History): Operation[] =>
  successesOf(history, 'take').filter(({ completion }) => completion.output !== null);

function wrongTake(history: History, take: Operation, { delivery, ordered }: Promises): Anomaly | undefined {
  const id = take.completion.output;
  const publishOf = ({ completion }: Operation): Operation | undefined =>
    history.operations.find(({ action, input }) => action === 'publish' && input === completion.output);
  const publish = publishOf(take);
  if (publish === undefined)
    return anomaly('phantom-event', `Phantom event: \`take\` returned ${id}, which nobody had published.`, [], take);

  const earlier = takenIn(history).filter(({ index }) => index < take.index);
  const first = earlier.find(({ completion }) => completion.output === id);
  if (first !== undefined) {
    const because = `Duplicate effect: \`take\` returned ${id} twice (\`delivery\`: promised ${delivery}).`;
    return delivery === 'at-least-once' ? undefined : anomaly('duplicate-effect', because, [first], take);
  }
  // An event that an interrupted `take` had leased may come back later.
  const mayBeLeased = history.operations.some(
    ({ action, completion }) => action === 'take' && completion.type === 'info',
  );
  const overtaker = earlier.find((other) => Number(publishOf(other)?.index) > publish.index);
  if (!ordered || !isOk(publish) || mayBeLeased || overtaker === undefined) return undefined;
  const because = `Reordered events: \`take\` returned ${id} after the later ${overtaker.completion.output} (\`ordered\`: promised).`;
  return anomaly('reordered-events', because, [overtaker], take);
}

/** The queue must have stayed empty for `deliversWithin`, with nothing else in between. */
function losses(history: History, { deliversWithin }: Promises): Anomaly[] {
  const { operations, faults } = history;
  const isEmpty = (one: Operation): boolean => one.action === 'take' && isOk(one) && one.completion.output === null;
  const empty = operations
    .slice(operations.findLastIndex((one) => !isEmpty(one)) + 1)
    .filter(({ calledAt }) => faults.every(({ from }) => from < calledAt));
  const [first, last] = [empty[0], empty.at(-1)];
  const owed = owedEvents(history);
  if (first === undefined || last === undefined || owed[0] === undefined) return [];
  if (last.calledAt - endOf(first) <= deliversWithin) return [];
  const share = `${owed.length} of ${counted(successesOf(history, 'publish').length, 'event')}`;
  const because = `Lost event: ${owed[0].input} was acknowledged, but the queue was empty before \`take\` had returned it (${share}).`;
  return [anomaly('lost-event', because, owed, last)];
}

const anomaly = (name: string, because: string, earlier: readonly Operation[], take: Operation): Anomaly => ({
  name,
  because,
  operations: [...earlier, take].map(({ index }) => index),
  at: endOf(take),
});
