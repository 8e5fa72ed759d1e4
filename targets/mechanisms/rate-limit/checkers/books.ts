/**
 * When all is quiet the books add up: limiters have counted what their clients were told, and every admission that the quota lent was used
 * or given back. A share that is used and given back too is an over-admission that the limit's slack would hide.
 *
 * Judged of runs in which no message was lost and no node restarted.
 */
import { breaches, type Case } from '../../../../checkers/lib/breaches.ts';
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, JsonObject, Observation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';
import { reference } from '../rate-limit.ts';

/** For a share on its way back. */
const slackMs = 100;

export const books = (): Checker =>
  breaches({
    ...{ name: 'books', anomaly: 'miscounted', what: 'accounts of an undisturbed run' },
    cases(history) {
      const { header, operations, observations, faults, endedAt } = history;
      const isLossy = operations.some(
        ({ completion }) =>
          completion.type === 'info' || (completion.type === 'fail' && completion.error === 'unavailable'),
      );
      if (isLossy || faults.some(({ nemesis }) => nemesis !== 'clock')) return [];
      const last = operations.reduce((latest, { returnedAt = endedAt }) => Math.max(latest, returnedAt), 0);
      const quiet =
        last +
        milliseconds(numberField(header.variant, 'shareMs', reference.shareMs) + slackMs) +
        2 * longestStall(history);
      return header.nodes
        .flatMap((id) => observations.findLast(({ node, at }) => node === id && at > quiet) ?? [])
        .flatMap((look) => (field(look.state, 'role') === 'quota' ? loans(look, history) : counts(look, history)));
    },
  });

function loans({ at, metrics }: Observation, { operations }: History): readonly Case[] {
  const { rate_limit_lent_total: lent, rate_limit_returned_total: returned = 0 } = metrics;
  if (lent === undefined) return [];
  const used = operations.filter(({ completion }) => completion.type === 'ok').length;
  const text = `${lent} admissions were lent, ${used} used and ${returned} given back.`;
  return [{ at, breach: lent === used + returned ? undefined : text }];
}

function counts({ at, node, state }: Observation, { operations }: History): readonly Case[] {
  const answers = operations.filter((one) => one.node === node && 'output' in one.completion);
  const told = { asked: answers.length, admitted: answers.filter(({ completion }) => completion.type === 'ok').length };
  const users = Object.values((field(state, 'users') ?? {}) as JsonObject);
  return Object.entries(told).map(([what, count]) => {
    const counted = users.reduce((sum: number, user) => sum + numberField(user, what, 0), 0);
    return {
      at,
      breach: counted === count ? undefined : `${node} counted ${counted} as ${what}, and its clients ${count}.`,
    };
  });
}
