/** The changes to a plan that may remove its first error, the likeliest first. */
import type { Difference } from '../check/differences.ts';
import { visibleText } from '../check/pages.ts';
import { shows } from '../check/renames.ts';
import type { Trial } from '../check/trial.ts';
import { isIdName, isSettingName, isSmallNumber, looksGenerated, wordsOf } from '../plan/hints.ts';
import type { Choice, Plan, Slot } from '../plan/model.ts';
import { choosing, decisionFor, dropping, isForm, isUsable, slotsOf, stepAt, valueIn } from '../plan/plan.ts';
import { lastOf } from '../plan/requests.ts';
import { answerOf } from '../plan/sources.ts';
import { showsTask, spareSteps } from './spare.ts';

export type Switch = readonly [Slot, Choice];

export interface Move {
  readonly plan: Plan;
  /** Set if it only changes one choice. */
  readonly switched?: Switch;
}

/** Lower is tried earlier. */
const costs = {
  /** Its source had no value in the replay. */
  lostValue: -10,
  /** A list lacks the item with the fresh name, as an inbox does at first. */
  lateValue: -15,
  spareStep: -9,
  /** The error names the field or its value. */
  mentioned: -4,
  likelySource: 0,
  lessFresh: 2,
  freshText: 3,
  /** Such as a hidden field, or an option of a menu. */
  offeredText: 3,
  rawForm: 3,
  waiting: 4,
  otherSource: 4,
  recordedFormat: 1.5,
  constant: 5,
  /** Such as a quantity, or a word of the route. */
  unlikelyFresh: 8,
  perStepBack: 1,
  /** The value is taken away from the others that were equal to it. */
  alone: 2,
};

export function movesFor(trial: Trial): Move[] {
  const { plan } = trial;
  const error = trial.errors[0] as Difference;
  const { step } = error;
  const steps = plan.steps.filter((one) => one === step || (one.index < step.index && one.isWrite)).toReversed();
  const complaint = complaintIn(trial, error);
  const seen = new Set<Slot>();
  const moves = steps.flatMap((one, back): (Move & { cost: number })[] => {
    const slots = slotsOf(plan, [one]).flatMap((slot) => [decisionFor(plan, slot).origin, slot]);
    const switches = slots
      .filter((slot) => !seen.has(slot) && seen.add(slot))
      .flatMap((slot) => switchesFor(trial, slot))
      .filter((switched) => !onlyHides(error, switched));
    const distance = back * costs.perStepBack;
    const raw = { plan: { ...plan, rawForms: [...plan.rawForms, one.index] }, cost: costs.rawForm + 2 * distance };
    return [
      ...switches.map((switched) => ({
        plan: choosing(plan, switched),
        switched,
        cost: costOf(trial, switched, complaint) + distance,
      })),
      ...(isForm(plan, one) ? [trial.replay.answers.has(one.index) ? raw : { ...raw, cost: costs.likelySource }] : []),
    ];
  });
  // A read that does not show the new data is evidence, and must not be dropped for that.
  const isSpare = spareSteps(trial).includes(step) && (step.isWrite || !showsTask(trial, step));
  const others = [
    ...(isSpare ? [{ plan: dropping(plan, [step]), cost: costs.spareStep }] : []),
    ...waitsFor(trial, error).map((one) => ({
      plan: one,
      cost: one.waits.get(step.index)?.until ? costs.waiting : costs.lateValue,
    })),
  ];
  return [...moves, ...others].sort((a, b) => a.cost - b.cost);
}

/** With its recorded values, a read finds the recorded data and matches, whatever the flow has done. */
function onlyHides({ step, aspect }: Difference, [slot, choice]: Switch): boolean {
  const isRefusal = aspect === 'status' || aspect === 'request' || aspect === 'redirect';
  const isWord = /^[a-z_-]+$/i.test(slot.recorded);
  const [first] = slot.choices;
  // Only a plain word can equal a name by chance.
  if (
    choice.kind === 'constant' &&
    first?.kind === 'same' &&
    slot.part === 'path' &&
    !/^([a-z]+|\d+)$/.test(first.slot.recorded)
  )
    return true;
  return choice.kind === 'constant' && (step.isWrite ? slot.step !== step.index && !isRefusal : !(isRefusal && isWord));
}

/** The choices that would have sent something else in the last replay, one for each such value. */
export function switchesFor({ plan, replay }: Trial, slot: Slot): Switch[] {
  const values = new Set(['', valueIn(replay, plan, slot)]);
  const hasNotRun = (choice: Choice): boolean => choice.kind === 'taken' && !replay.answers.has(choice.source.step);
  const current = decisionFor(plan, slot).choice;
  return slot.choices.flatMap((choice): Switch[] => {
    if (choice === current || !isUsable(plan, choice, slot.step)) return [];
    const value = valueIn(replay, choosing(plan, [slot, choice]), slot);
    const isUnknown =
      looksGenerated(slot.recorded) && [choice, current].some((one) => hasNotRun(one) || one.kind === 'cookie');
    const hasFormat =
      choice.kind !== 'taken' ||
      (isSmallNumber(slot.recorded) ? /^\d+$/.test(value) : value.length < 3 * slot.recorded.length + 30);
    if (!isUnknown && (values.has(value) || !hasFormat)) return [];
    values.add(value);
    return [[slot, choice]];
  });
}

/** The words of the wrong answer that the recorded one lacks, and the field that differs. */
function complaintIn({ replay }: Trial, { step, path, recorded, aspect }: Difference): string {
  const hops = replay.answers.get(step.index);
  const answer = hops ? visibleText(lastOf(hops)) : '';
  const usual = new Set(
    aspect === 'status' && answer.length < 1000 ? [] : visibleText(lastOf(step.hops)).split(/[\s"]+/),
  );
  const isRefusal = aspect === 'status' || aspect === 'request' || answer.length < 200;
  return [path, recorded, ...(isRefusal ? answer.split(/[\s"]+/).filter((word) => !usual.has(word)) : [])].join(' ');
}

function costOf(trial: Trial, [slot, choice]: Switch, complaint: string): number {
  const { plan, replay } = trial;
  const value = valueIn(replay, plan, slot);
  const words = wordsOf(complaint);
  const isMentioned =
    (value.length >= 3 && shows(complaint, value)) ||
    (slot.part !== 'path' && wordsOf(slot.field).some((word) => word.length >= 3 && words.includes(word)));
  return (
    costOfKind(trial, slot, choice) +
    (value === '' && choice.kind === 'taken' ? costs.lostValue : 0) +
    (isMentioned ? costs.mentioned : 0) +
    (decisionFor(plan, slot).origin === slot ? 0 : costs.alone)
  );
}

function costOfKind({ plan }: Trial, slot: Slot, choice: Choice): number {
  const { recorded, part, field, step } = slot;
  const current = decisionFor(plan, slot).choice;
  if (choice.kind === 'taken') {
    const isLikely =
      choice.source.hasSameName || looksGenerated(recorded) || isIdName(String(choice.source.path.at(-1)));
    return isLikely ? costs.likelySource : costs.otherSource;
  }
  if (current.kind === 'fresh') return costs.lessFresh;
  if (choice.kind !== 'fresh') return costs.constant;
  const hops = stepAt(plan, step)?.hops;
  const isEchoed = hops !== undefined && answerOf(hops).pieces.some(({ value }) => value === recorded);
  const isName =
    current.kind === 'constant' &&
    !isSettingName(field) &&
    (part === 'path' ? isEchoed : !isSmallNumber(recorded) || isIdName(field));
  return (
    (isName ? costs.freshText : costs.unlikelyFresh) +
    (slot.isTyped ? 0 : costs.offeredText) +
    (choice.format === 'recorded' ? costs.recordedFormat : 0)
  );
}

/** The client may have slept before a read, while a worker did its job. */
function waitsFor({ plan, replay }: Trial, { step, aspect, path, recorded }: Difference): Plan[] {
  const producers = slotsOf(plan).flatMap((slot) => {
    const { choice } = decisionFor(plan, slot);
    return choice.kind === 'taken' && choice.source.part === 'json' && valueIn(replay, plan, slot) === ''
      ? choice.source.step
      : [];
  });
  const isPlainField =
    aspect === 'answer' &&
    /^[\w.]+$/.test(path) &&
    answerOf(step.hops).json !== undefined &&
    /^\w{1,15}$/.test(String(recorded ?? ''));
  const waits = [
    ...producers.slice(0, 1).map((index) => [index, {}] as const),
    ...(isPlainField && !looksGenerated(String(recorded))
      ? [[step.index, { until: { path: path.split('.'), value: recorded as string } }] as const]
      : []),
  ];
  return waits
    .filter(([index]) => stepAt(plan, index)?.isWrite === false && !plan.waits.has(index))
    .map((wait) => ({ ...plan, waits: new Map([...plan.waits, wait]) }));
}
