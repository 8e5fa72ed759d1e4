/** Changes a plan until its replays have no error. */

import { isHtml } from '../capture/exchange.ts';
import type { Difference } from '../check/differences.ts';
import { visibleText } from '../check/pages.ts';
import { renamesIn } from '../check/renames.ts';
import type { Trial } from '../check/trial.ts';
import { general } from '../check/values.ts';
import { isIdName, isSmallNumber } from '../plan/hints.ts';
import type { Plan } from '../plan/model.ts';
import { choosing, decisionFor, sectionOf } from '../plan/plan.ts';
import { lastOf } from '../plan/requests.ts';
import { movesFor, type Switch } from './moves.ts';

export interface Experiments {
  /** @param similar the trial of the plan that this one was made from */
  attempt(plan: Plan, similar?: Trial, replays?: number): Promise<Trial>;
  /** Runs a plan without comparing it. */
  run(plan: Plan): Promise<unknown>;
  /** Leaves these differences to the check on a new stack. */
  postpone(places: readonly string[]): void;
  isExhausted(): boolean;
}

const maxTriesPerError = 30;
/** More wrong logins may lock the account. */
const maxLoginTries = 2;
const maxLeftoverTries = 5;
/** After this many single changes, those that did no harm are tried together. */
const singlesAtOnce = 8;

export const isRight = ({ errors }: Trial): boolean => errors.length === 0;

export const isRateLimited = ({ errors }: Trial): boolean =>
  errors.some(({ aspect, replayed }) => aspect === 'status' && replayed === 429);

/** Failed replays leave half-done tasks behind, which change a count or a page for good. Only a new stack can tell. */
const mayBeLeftover = ({ severity, aspect, step, recorded }: Difference): boolean =>
  severity === 'suspect' && (/^[\d.-]+$/.test(String(recorded)) || (aspect === 'answer' && isHtml(lastOf(step.hops))));

/** Resolves to a trial without errors, or to the one that came furthest. */
export async function search(experiments: Experiments, start: Trial): Promise<Trial> {
  let best = start;
  while (!isRight(best)) {
    const better = await improve(experiments, best);
    if (better === undefined) {
      if (!best.errors.every(mayBeLeftover)) return best;
      const places = best.errors.map(({ place }) => place);
      experiments.postpone(places);
      return { ...best, errors: [], varying: new Set([...best.varying, ...places]) };
    }
    best = better;
  }
  return best;
}

/** A step may need two changes. The first then only leads to another error, so a trial with a new error is explored too. */
async function improve({ attempt, isExhausted }: Experiments, start: Trial): Promise<Trial | undefined> {
  const isLogin = start.errors.some(({ step }) => sectionOf(start.plan, step) === 'login');
  let triesLeft = isLogin ? maxLoginTries : start.errors.every(mayBeLeftover) ? maxLeftoverTries : maxTriesPerError;
  const seen = new Set([errorOf(start)]);
  const queue = [{ from: start, moves: movesFor(start), harmless: [] as Switch[] }];
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const { from, moves, harmless } = next;
    const before = harmless.length;
    for (const move of [...moves.splice(0, singlesAtOnce), 'together'] as const) {
      if (move === 'together' && harmless.length < Math.max(2, before + 1)) continue;
      if (triesLeft-- <= 0 || isExhausted() || isRateLimited(from)) return undefined;
      const trial = await attempt(move === 'together' ? choosing(from.plan, ...harmless) : move.plan, from);
      const switched = move === 'together' ? undefined : move.switched;
      // A wrong value is not repaired by making it vary, unless it derives from a fresh name, as initials do.
      const isHidden =
        switched?.[1].kind !== 'fresh' &&
        isRight(trial) &&
        trial.differences.some(({ place }) => place === start.errors[0]?.place);
      if (isBetter(trial, start) && !isHidden) return trial;
      if (errorOf(trial) === errorOf(from)) {
        if (switched && makesNew(from.plan, switched) && !harmless.some(([slot]) => slot === switched[0]))
          harmless.push(switched);
      } else if (!seen.has(errorOf(trial)) && trial.errors[0]?.step === start.errors[0]?.step) {
        seen.add(errorOf(trial));
        queue.push({ from: trial, moves: movesFor(trial), harmless: [] });
      }
    }
    if (moves.length > 0) queue.push(next);
  }
  return undefined;
}

const makesNew = (plan: Plan, [slot, choice]: Switch): boolean =>
  decisionFor(plan, slot).choice.kind === 'constant' &&
  slot.part !== 'path' &&
  (choice.kind === 'fresh'
    ? !isSmallNumber(slot.recorded) || isIdName(slot.field)
    : choice.kind === 'taken' && !choice.source.cut);

/** Errors that one replay shows come first, since they hide those that need several. Within each kind, a later one is better. */
function progressOf({ errors }: Trial): readonly number[] {
  const never = Number.POSITIVE_INFINITY;
  const first = (aspects: readonly string[]): number =>
    errors.find(({ aspect, severity }) => severity === 'wrong' && aspects.includes(aspect))?.step.index ?? never;
  const refusal = first(['request', 'status', 'redirect']);
  const here = errors.filter(({ step, aspect }) => step === errors[0]?.step && aspect !== 'request');
  return [
    refusal,
    first(['name', 'answer']),
    first(['rows']),
    errors[0]?.step.index ?? never,
    refusal === never ? -here.length : 0,
  ];
}

export function isBetter(trial: Trial, other: Trial): boolean {
  const [own, others] = [progressOf(trial), progressOf(other)];
  const at = own.findIndex((value, index) => value !== others[index]);
  return (own[at] ?? 0) > (others[at] ?? 0);
}

/** Equal for two trials that were refused for the same reason. */
function errorOf({ plan, replay, errors: [error] }: Trial): string {
  const hops = error?.aspect === 'status' ? replay.answers.get(error.step.index) : undefined;
  const text = hops ? general(renamesIn(plan, replay).unnamed(visibleText(lastOf(hops)))).replace(/\d+/g, '') : '';
  return `${error?.place} ${error?.value} ${text}`;
}
