/** Holds the effects against the promised delivery, order and time. */

import { reordered } from '../../../checkers/durability/effects.ts';
import { formatDuration } from '../../../harness/core/measure/format.ts';
import { longestStubText } from '../../../harness/core/measure/stub-traffic.ts';
import type { History, Operation } from '../../../harness/core/model/types.ts';
import { type Checker, invalid, measured, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { groupBy } from '../../../harness/core/util/groups.ts';
import { asOperations, summarizing } from '../parts/anomalies.ts';
import { requestsTo } from '../parts/dependency.ts';
import { isOk } from '../parts/history.ts';
import { callsOf, hasSucceeded } from '../parts/hooks.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import { whyStopped } from '../parts/pipeline.ts';
import { ledgerOf, type Setup } from './ledger.ts';

const name = 'delivery';

export const keepsDelivery = (setup: Setup): Checker => ({
  name,
  check(history) {
    if (isCutOff(history, setup))
      return unknown(name, 'a request to the stub was too long to record: lower the batch size for the test');
    const replays = callsOf(history, 'replay').map(hasSucceeded);
    if (replays.at(-1) === false) return unknown(name, 'the hook `replay` did not succeed');
    // A call with an unknown outcome may have gone on beside its repetition.
    const mayRepeat = setup.promises.delivery === 'at-least-once' || replays.includes(false);
    const { delivery, ordered } = setup.promises;
    const { published, owed, effects, missing, phantoms, deadLetters, wasReset, hasSettled, seenAt } = ledgerOf(
      history,
      setup,
    );
    const positions = groupBy(effects.keys(), (position) => effects[position] ?? null);
    const timesOf = ({ input }: Operation): number => positions.get(input)?.length ?? 0;
    const repeated = published.filter((one) => timesOf(one) > 1);
    // New events may overtake those that are replayed.
    const swapped = wasReset ? [] : reordered(published, positions);
    const lost = delivery === 'at-most-once' ? [] : missing;
    const stopped = whyStopped(history);
    const isFinal = hasSettled() && stopped === undefined;
    const promised = `\`delivery\`: promised ${delivery}`;
    const anomalyOf = summarizing((count) => `${count} of ${published.length} events; ${promised}`, asOperations);
    const anomalies = [
      ...anomalyOf(
        'lost-event',
        isFinal ? lost : [],
        (first) =>
          `Lost event: ${first.input} was ${isOk(first) ? 'acknowledged' : 'committed'}, but ${formatDuration(seenAt - first.calledAt)} later it had no effect${wasReset ? ' since the consumers were reset' : ''}, and ${setup.has('deadLetters') ? 'was no dead letter' : 'the client has no `deadLetters` to look in'}`,
      ),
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
    if (!published.some(timesOf)) return unknown(name, 'no event took effect');
    const counts = `${missing.length} without effect, ${deadLetters > 0 ? `${deadLetters} dead-lettered, ` : ''}${repeated.length} repeated (${promised})`;
    const order = wasReset ? '' : `, ${swapped.length} out of order (\`ordered\`: ${ordered ? '' : 'not '}promised)`;
    return measured(valid(name, `${owed.length} events: ${counts}${order}.`));
  },
});

const isCutOff = (history: History, { promises: { dependency }, has }: Setup): boolean =>
  dependency !== undefined &&
  !has('effects') &&
  requestsTo(history, dependency).some(({ text }) => text.length >= longestStubText);

export const deliversInTime = (setup: Setup): Checker =>
  limit({
    promise: 'deliversWithin',
    atMost: setup.promises.deliversWithin,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'late-delivery',
    measure(history) {
      const { owed, arrivals, waitOf } = ledgerOf(history, setup);
      const all = [...arrivals.values()];
      return owed.filter(isOk).flatMap(({ input, index, returnedAt = 0 }) => {
        const to = arrivals.get(input)?.after;
        if (to === undefined) return [];
        const wait = waitOf(Math.max(returnedAt, all.findLast(({ after }) => after < to)?.by ?? 0), to);
        const seen =
          wait.value === 0
            ? 'no event was seen waiting'
            : `${input} waited ${formatDuration(wait.value)} while no event was handled`;
        return wait.includesStart ? [] : [{ ...wait, seen, operations: [index] }];
      });
    },
  });
