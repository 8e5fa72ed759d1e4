/**
 * An acknowledged event takes effect as often as `delivery` says, or becomes a dead letter. It does so within `deliversWithin`,
 * whether or not another event follows, and in the order of its key if that is promised.
 *
 * This history fails with `lost-event`:
 *
 *     publish event0001  ok
 *     publish event0002  ok
 *     effects            [event0002]
 *     effects            [event0002], a minute later
 */

import { reordered } from '#checkers/durability/effects';
import { counted, formatDuration } from '#harness/core/measure/format';
import { longestContractText } from '#harness/core/measure/stub-traffic';
import type { History, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, measured, unknown, type Verdict, valid } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { runningMax } from '#harness/core/util/sorted';
import { asOperations, summarizing } from '../parts/anomalies.ts';
import type { Given } from '../parts/definition.ts';
import { requestsTo } from '../parts/dependency/dependency.ts';
import { isOk } from '../parts/history.ts';
import { callsOf, hasSucceeded } from '../parts/hooks.ts';
import { limit, type Measurement, transitMargin } from '../parts/limits.ts';
import { isPoisoning, whyStopped } from '../parts/pipeline.ts';
import type { Promises } from './options.ts';
import { ledgerOf, resetsOf, type Setup, setupOf, warmUpKey } from './rules/ledger.ts';
import { takesAtReplicas } from './rules/takes.ts';

export const model = (given: Given<Promises>): Checker[] =>
  given.has('take')
    ? [takesAtReplicas(setupOf(given))]
    : [keepsDelivery(setupOf(given)), deliversInTime(setupOf(given))];

const name = 'delivery';

export const keepsDelivery = (setup: Setup): Checker => ({
  name,
  check(history) {
    const earlier = earlierStates(history).map((state) => deliveryIn(state, setup));
    return earlier.find((verdict) => verdict.valid === 'invalid') ?? deliveryIn(history, setup);
  },
});

/** A reset discards the effects so far, and the end of a poisoning frees the events behind it. What came before counts too. */
function earlierStates(history: History): History[] {
  const ends = [resetsOf(history)[0]?.from, history.faults.find(isPoisoning)?.until];
  return ends
    .filter((end) => end !== undefined)
    .map((end) => ({
      ...history,
      operations: history.operations.filter(({ calledAt }) => calledAt < end),
      events: history.events.filter(({ at }) => at < end),
      faults: history.faults.filter(({ from }) => from < end),
      endedAt: end,
    }));
}

function deliveryIn(history: History, setup: Setup): Verdict {
  if (isCutOff(history, setup))
    return unknown(name, 'a request to the stub was too long to record: lower the batch size for the test');
  const replays = callsOf(history, 'replay').map(hasSucceeded);
  if (replays.at(-1) === false) return unknown(name, 'the hook `replay` did not succeed');
  // A call with an unknown outcome may have gone on beside its repetition.
  const mayRepeat = setup.promises.delivery === 'at-least-once' || replays.includes(false);
  const { delivery, ordered } = setup.promises;
  const { published, owed, effects, missing, phantoms, deadLetters, wasReset, hasSettled, seenAt, isPoison } = ledgerOf(
    history,
    setup,
  );
  const positions = groupBy(effects.keys(), (position) => effects[position] ?? null);
  const timesOf = ({ input }: Operation): number => positions.get(input)?.length ?? 0;
  const repeated = published.filter((one) => timesOf(one) > 1);
  // New events may overtake those that are replayed.
  const swapped = wasReset
    ? []
    : reordered(
        published.filter((one) => !isPoison(one)),
        positions,
      );
  const lost = delivery === 'at-most-once' ? [] : missing;
  const stopped = whyStopped(history);
  const isFinal = hasSettled() && stopped === undefined;
  const promised = `\`delivery\`: promised ${delivery}`;
  // The list of effects has these too, so the numbers would not add up without them.
  const warmUps = history.operations.filter((one) => one.key === warmUpKey && timesOf(one) > 0);
  const anomalyOf = summarizing(
    (count) => `${count} of ${counted(published.length + warmUps.length, 'event')}; ${promised}`,
    asOperations,
  );
  function describeLoss(event: Operation): string {
    const accepted = `${event.input} was ${isOk(event) ? 'acknowledged' : 'committed'}`;
    const noEffect = wasReset ? 'no effect since the consumers were reset' : 'no effect';
    const noLetter = setup.has('deadLetters') ? 'was no dead letter' : 'the client has no `deadLetters` to look in';
    return `Lost event: ${accepted}, but ${formatDuration(seenAt - event.calledAt)} later it had ${noEffect}, and ${noLetter}`;
  }
  const anomalies = [
    ...anomalyOf('lost-event', isFinal ? lost : [], describeLoss),
    ...anomalyOf(
      'phantom-event',
      isFinal ? phantoms : [],
      ({ input }) => `Phantom event: ${input} took effect, but its change was not committed`,
    ),
    ...anomalyOf(
      'duplicate-effect',
      mayRepeat ? [] : repeated,
      (first) => `Duplicate effect: ${first.input} took effect ${timesOf(first)} times`,
    ),
    ...(ordered ? swapped : []),
  ];
  if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
  const [open] = [...lost, ...phantoms];
  if (open !== undefined)
    return unknown(name, stopped ?? `${open.input} may still have been on its way when the run ended`);
  if (!published.some(timesOf)) return abstained(name, 'no event took effect');
  const counts = `${missing.length} without effect, ${deadLetters > 0 ? `${deadLetters} dead-lettered, ` : ''}${repeated.length} repeated (${promised})`;
  const order = wasReset ? '' : `, ${swapped.length} out of order (\`ordered\`: ${ordered ? '' : 'not '}promised)`;
  return measured(valid(name, `${counted(owed.length, 'event')}: ${counts}${order}.`));
}

const isCutOff = (history: History, { promises: { dependency }, has }: Setup): boolean =>
  dependency !== undefined &&
  !has('effects') &&
  requestsTo(history, dependency).some(({ text }) => text.length >= longestContractText);

export const deliversInTime = (setup: Setup): Checker =>
  limit({
    promise: 'deliversWithin',
    atMost: setup.promises.deliversWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-delivery',
    measure: (history) => [...earlierStates(history), history].flatMap((state) => waitsIn(state, setup)),
  });

function waitsIn(history: History, setup: Setup): Measurement[] {
  const { owed, arrivals, waitOf, isPoison } = ledgerOf(history, setup);
  const lastArrival = runningMax([...arrivals.values()], ({ by }) => by);
  return owed
    .filter((one) => isOk(one) && !isPoison(one))
    .flatMap(({ input, index, returnedAt = 0 }) => {
      const to = arrivals.get(input)?.after;
      if (to === undefined) return [];
      // An event may queue behind others, so only the time without any progress counts.
      const lastProgress = lastArrival(({ after }) => after < to);
      const wait = waitOf(Math.max(returnedAt, lastProgress), to);
      const seen =
        wait.value === 0
          ? 'no event was seen waiting'
          : `${input} waited ${formatDuration(wait.value)} while no event was handled`;
      return wait.includesStart ? [] : [{ ...wait, seen, operations: [index] }];
    });
}
