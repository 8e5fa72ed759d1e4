/** Lists how a replay differs from the recording, apart from renamed values. */
import { unescaped } from '#harness/service/actions/values';
import { withoutQuery } from '../capture/exchange.ts';
import { basicUser, isTokenName } from '../plan/hints.ts';
import type { Plan, PlannedRequest } from '../plan/model.ts';
import { sectionOf, slotsIn, slotsOf, stepAt, stepsIn, valueIn } from '../plan/plan.ts';
import { type Hops, lastOf, targetOf } from '../plan/requests.ts';
import { answerOf } from '../plan/sources.ts';
import { effectMismatchesOf, effectsOf } from './effects.ts';
import { type Mismatch, mismatchesOf } from './json.ts';
import { pageMismatchesOf } from './pages.ts';
import { type Renames, renamesIn, shows } from './renames.ts';
import type { Replay } from './replay.ts';

export interface Difference extends Mismatch {
  readonly step: PlannedRequest;
  readonly aspect: 'request' | 'status' | 'redirect' | 'name' | 'answer' | 'rows';
  /** Identifies the field in all replays of the flow. */
  readonly place: string;
  /** The replayed value without the names of its run. */
  readonly value: string;
}

type Found = Mismatch & Pick<Difference, 'aspect'>;

/** What a flow must reproduce. */
export interface Recording {
  /** Also those that a plan has dropped: their effects must not be missing. */
  readonly steps: readonly PlannedRequest[];
  /** See `Task`. */
  readonly isPart: boolean;
}

/** In the order of the steps. */
export function differencesOf({ steps, isPart }: Recording, plan: Plan, replay: Replay): Difference[] {
  const renames = renamesIn(plan, replay);
  const effects = replay.changes.map(effectsOf);
  const effectsAt = (step: PlannedRequest) => effects[stepsIn(plan, 'flow').indexOf(step)] ?? [];
  function foundIn(step: PlannedRequest): Found[] {
    const hops = replay.answers.get(step.index);
    if (step === replay.failure?.step)
      return [...(hops ? outcomeOf(step, hops, renames) : []), wrong('request', 'accepted', replay.failure.error)];
    const isComplete = replay.failure === undefined && sectionOf(plan, step) === 'flow';
    const rows = isComplete
      ? effectMismatchesOf(step, effects.flat(), effectsAt(step), renames).map(
          (one): Found => ({ ...one, aspect: 'rows' }),
        )
      : [];
    if (hops === undefined) return rows;
    const lost = slotsOf(plan, [step]).find((slot) => valueIn(replay, plan, slot) === '');
    const outcome = [
      ...outcomeOf(step, hops, renames),
      ...(lost ? [wrong('request', 'accepted', `no earlier answer has a value for \`${lost.field}\``)] : []),
    ];
    return outcome.length > 0 ? outcome : [...inAnswer(plan, step, hops, renames), ...rows];
  }
  return steps.flatMap((step) =>
    foundIn(step).map((found) => {
      const value = renames.unnamed(JSON.stringify(found.replayed) ?? '');
      // The seventh ticket of a shared project is the first of its own.
      const isCount =
        isPart &&
        found.severity === 'suspect' &&
        digitless(renames.unnamed(JSON.stringify(found.recorded) ?? '')) === digitless(value) &&
        found.replayed !== 0;
      return {
        ...found,
        ...(isCount && { severity: 'minor' as const }),
        step,
        value,
        place: `${step.index} ${found.aspect} ${found.path}`,
      };
    }),
  );
}

const digitless = (text: string): string => text.replace(/\d+/g, '#');

const wrong = (aspect: Found['aspect'], recorded: unknown, replayed: unknown, path = ''): Found => ({
  aspect,
  path,
  recorded,
  replayed,
  severity: 'wrong',
});

function outcomeOf({ hops: recorded }: PlannedRequest, replayed: Hops, renames: Renames): Found[] {
  for (const pick of [(hops: Hops) => hops[0], lastOf]) {
    const [before, after] = [pick(recorded).status, pick(replayed).status];
    if (before !== after) return [wrong('status', before, after)];
  }
  const [before = '', after = ''] = [recorded, replayed].map(
    (hops) => targetOf(lastOf(hops)) ?? (hops.length > 1 ? lastOf(hops).path : ''),
  );
  const [old, current] = [before, after].map((path) => renames.unnamed(withoutQuery(path)).split('/')) as [
    string[],
    string[],
  ];
  const mayBeId = (segment = ''): boolean => /\d|.[A-Z]/.test(segment);
  const isSameRoute =
    old.length === current.length &&
    old.every((one, at) => one === current[at] || (mayBeId(one) && mayBeId(current[at])));
  return isSameRoute ? [] : [wrong('redirect', before, after)];
}

/** Whether a request names something that the flow has made. */
export const isAddressed = (step: PlannedRequest, renames: Renames): boolean =>
  renames.all.some(
    ({ slot }) =>
      ([step.message.path, step.message.body].flatMap(slotsIn).includes(slot) ||
        (slot.step === step.index && slot.field === basicUser)) &&
      !/csrf|nonce/i.test(slot.field),
  );

function inAnswer(plan: Plan, step: PlannedRequest, hops: Hops, renames: Renames): Found[] {
  const firstWrite = stepsIn(plan, 'flow').find((one) => one.isWrite || isAddressed(one, renames));
  // It shows only what was there before.
  if (step.index < (firstWrite?.index ?? 0)) return [];
  const [recorded, replayed] = [lastOf(step.hops), lastOf(hops)];
  const [before, after] = [answerOf(step.hops).json, answerOf(hops).json];
  // Such as the cart of a new visitor.
  const isInNewSession =
    before !== undefined &&
    step.session !== undefined &&
    step.session !== plan.login?.session &&
    stepAt(plan, step.session) !== undefined;
  const isOwn = step.isWrite || isAddressed(step, renames) || isInNewSession;
  const mismatches =
    before === undefined
      ? pageMismatchesOf(recorded, replayed, renames, isOwn)
      : mismatchesOf(before, after ?? replayed.response, renames, isOwn);
  const [oldText, newText] = [recorded, replayed].map(({ response }) => unescaped(response).toLowerCase()) as [
    string,
    string,
  ];
  const names = renames.all.filter(
    ({ isFresh, slot, recorded: name }) =>
      isFresh && slot.step <= step.index && name.length >= 3 && !isTokenName(slot.field),
  );
  const unshown = names.filter(
    ({ recorded: name, replayed: fresh }) =>
      shows(oldText, name.toLowerCase()) && !newText.includes(fresh.toLowerCase()),
  );
  return [
    ...mismatches.map((one): Found => ({ ...one, aspect: 'answer' })),
    ...unshown.map(({ slot, recorded: name, replayed: fresh }): Found => {
      // The word may belong to the page, or the first page of a list may be full.
      const isStillThere = shows(newText, name.toLowerCase());
      const isWholeValue = answerOf(hops).pieces.some(
        ({ value, path }) => value === name && path.length <= 2 && path.at(-1) === slot.field,
      );
      return { ...wrong('name', name, fresh, slot.field), ...(isStillThere && !isWholeValue && { severity: 'minor' }) };
    }),
  ];
}
