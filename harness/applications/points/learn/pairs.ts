/** Finds out in which states two requests can overlap, and which calls they make there. */

import { isWrite } from '#harness/core/calls/effects';
import { stepNameOf } from '#harness/core/model/flow-step';
import type { Operation } from '#harness/core/model/types';
import { httpStatusOf, isAccepted } from '#harness/service/actions/answers';
import { commonCalls } from '../calls/samples.ts';
import type { NumberedCall } from '../calls/traffic.ts';
import { Refusal } from '../execute/flows.ts';
import type { Execution, FlowPoint, StepProfile, Variant } from '../model.ts';
import { holdsBeforeFills, holdsOf } from '../plan/holds.ts';
import {
  endingOf,
  mayBeRefused,
  type Pair,
  racePoints,
  requestsOf,
  type Side,
  serialOrder,
  sidesOf,
  touches,
} from '../plan/races.ts';
import { lockedInTurn, onlyCreatesAnother, reversalOf, sharedAmong } from '../plan/requests.ts';
import type { Baselines } from './baselines.ts';

/** What is needed to set up pairs of requests and plan their races. */
export interface PairContext {
  readonly baselines: Baselines;
  /** The steps of one flow that write. */
  readonly steps: readonly StepProfile[];
  /** Whether the user's selection may have a point of this step whose ID ends like this. */
  isWanted(step: string, ending?: string): boolean;
}

/** Has only the status, because the body may have a secret. */
export function whyRefused({ action, completion }: Operation): string {
  const status = httpStatusOf(completion);
  if (completion.notes?.thrown ?? completion.notes?.missing) return `\`${stepNameOf(action)}\` lacks an earlier output`;
  return `\`${stepNameOf(action)}\` ${status < 300 ? 'is not accepted' : `gets HTTP ${status}`}`;
}

export function noteUnstaged({ baselines }: PairContext, pair: Pair, because: string): readonly FlowPoint[] {
  baselines.flows.unstaged.push({ requests: requestsOf(pair), variant: pair.variant, because });
  return [];
}

const wantedSides = ({ isWanted }: PairContext, pair: Pair): readonly Side[] =>
  sidesOf(pair).filter((side) => isWanted(pair.steps[side].step, endingOf(pair, side)));

/** The calls of one request if it goes first, or else why it cannot. */
export async function callsAsFirst(
  { baselines }: PairContext,
  pair: Pair,
  side: Side,
): Promise<readonly NumberedCall[] | string> {
  const order = await baselines.quickest(serialOrder(pair, [side, 1 - side]));
  if (baselines.runsOf(order).length === 0) baselines.flows.executor.progress(['step', `trying ${order.name}`]);
  try {
    const [first] = (await baselines.run(order, 1)) as [Execution];
    const { step, calls: usual } = pair.steps[side];
    const isKnown = [usual, ...(pair.variant ? baselines.callsOf(step) : [])].some(
      (calls) => calls !== first.calls && commonCalls([calls, first.calls]).length === first.calls.length,
    );
    const runs = await baselines.run(order, first.accepted[side] && !isKnown ? 2 : 1);
    const refused = runs.find(({ accepted }) => !accepted[side])?.operations.find((one) => !isAccepted(one));
    return refused ? whyRefused(refused) : commonCalls(runs.map(({ calls }) => calls));
  } catch (error) {
    if (error instanceof Refusal && pair.variant) return whyRefused(error.operation);
    throw error;
  }
}

/** @param unsure the side whose request the flow does not send in this state */
export async function pointsOf(
  context: PairContext,
  pair: Pair,
  unsure: Side | undefined,
): Promise<readonly FlowPoint[] | string> {
  const sides = wantedSides(context, pair);
  const calls = unsure === undefined || sides.length === 0 ? [] : await callsAsFirst(context, pair, unsure);
  if (typeof calls === 'string') return calls;
  if (pair.variant && sides.length > 0 && !calls.some(isWrite))
    return `\`${stepNameOf(pair.steps[unsure ?? 0].step)}\` writes nothing`;
  return sides.flatMap((side) => {
    const own = side === unsure ? calls : pair.steps[side].calls;
    const isFill = side === 1 && context.baselines.flows.isRead(pair.steps[side].step);
    return racePoints(pair, side, own, [...holdsOf(own), ...(isFill ? holdsBeforeFills(own) : [])]);
  });
}

/** Both requests start from the state before the earlier step. */
export async function earlyPoints(context: PairContext, pair: Pair): Promise<readonly FlowPoint[]> {
  const points = await pointsOf(context, pair, mayBeRefused(pair) ? 1 : undefined);
  if (typeof points !== 'string') return points;
  return pair.from ? noteUnstaged(context, pair, `${points} there`) : [];
}

const latePair = (a: StepProfile, b: StepProfile): Pair => ({
  steps: [a, b],
  variant: { name: 'late', before: b.step, setup: {} },
});

/** If the later step cannot do its work before the earlier one, the earlier one is sent again: one more item, during the checkout. */
export async function latePoints(context: PairContext, early: Pair): Promise<readonly FlowPoint[]> {
  const [a, b] = early.steps;
  const pair: Pair = latePair(a, b);
  if (a === b || wantedSides(context, pair).length === 0) return [];
  const calls = await callsAsFirst(context, early, 1);
  if (typeof calls !== 'string' && calls.filter(isWrite).length >= b.calls.filter(isWrite).length) return [];
  const points = (await whyNotAgain(context, pair)) ?? (await pointsOf(context, pair, 0));
  if (typeof points !== 'string') return points;
  return typeof calls === 'string'
    ? noteUnstaged(context, pair, `${calls} if it goes first, and ${points} if it is sent again`)
    : [];
}

/** A second cart is not the one that is paid. What a repeat does is learned once for each step. */
async function whyNotAgain(context: PairContext, pair: Pair): Promise<string | undefined> {
  const [{ steps, baselines }, [a]] = [context, pair.steps];
  const next = steps.find(({ sent }) => sent?.uses.has(stepNameOf(a.step)));
  if (next === undefined) return undefined;
  const probe: Pair = latePair(a, next);
  if (typeof (await callsAsFirst(context, probe, 0)) === 'string') return undefined;
  const [run] = baselines.runsOf(await baselines.quickest(serialOrder(probe, [0, 1])));
  return run && onlyCreatesAnother(a, next, run) ? `\`${stepNameOf(a.step)}\` creates something else` : undefined;
}

/** Two requests lock the same rows in opposite orders. The order is that of the request, or of two earlier steps, as for a cart. */
export async function reversedPoints(context: PairContext, profile: StepProfile): Promise<readonly FlowPoint[]> {
  const {
    steps,
    baselines: { flows },
  } = context;
  if (lockedInTurn(profile).length === 0) return [];
  const [{ step }, edit, end] = [profile, reversalOf(profile), steps.indexOf(profile)];
  const firstFill = steps.slice(0, end).findLastIndex(({ like }, index, earlier) => earlier[index + 1]?.like === like);
  if (edit === undefined && firstFill < 0) return [];
  const swapped = edit ? [] : steps.slice(firstFill, firstFill + 2).map((one) => one.step);
  const own = flows
    .earlierExcept(
      step,
      sharedAmong(steps, edit ? end : firstFill).filter((one) => edit || isItem(steps, one, firstFill)),
    )
    .map((one) => (swapped.includes(one) ? (swapped.find((other) => other !== one) as string) : one));
  const variant: Variant = { name: 'reversed', before: step, edit };
  const pairs: Pair[] = [
    ...(edit ? [{ steps: [profile, profile], variant } as const] : []),
    { steps: [profile, profile], from: 'another-user', variant: { ...variant, setup: { competitors: { own } } } },
  ];
  const all: FlowPoint[] = [];
  for (const pair of pairs) {
    const points = [...own, step].some(flows.isCounted)
      ? 'an invariant may count its requests'
      : await pointsOf(context, pair, 1);
    all.push(...(typeof points === 'string' ? noteUnstaged(context, pair, points) : points));
  }
  return all;
}

/** Of two steps that fill a cart, each refers to its own item, and both refer to the cart. */
const isItem = (steps: readonly StepProfile[], step: string, firstFill: number): boolean =>
  !steps.slice(firstFill, firstFill + 2).every(({ sent }) => sent?.uses.has(stepNameOf(step)));

/** A read that writes is paired with itself, and with each step that changes what it reads. */
export async function readPoints(context: PairContext, read: StepProfile): Promise<readonly FlowPoint[]> {
  const {
    steps,
    baselines: { flows },
  } = context;
  const isNeeded = steps.some(({ sent }) => sent?.uses.has(stepNameOf(read.step)));
  const setup = { unread: [...flows.writingReads.keys()], ...(!isNeeded && { skipped: read.step }) };
  const cold = (before: string): Variant => ({ name: 'cold', before, setup });
  const all: FlowPoint[] = [];
  /** Takes the first state in which the read writes. Resolves to the reason if there is none. */
  async function add(partner: StepProfile, variants: readonly Variant[]): Promise<string | undefined> {
    let reason: string | undefined;
    for (const variant of variants) {
      const points = await pointsOf(context, { steps: [partner, read], variant }, partner === read ? 0 : 1);
      if (typeof points !== 'string') return void all.push(...points);
      reason ??= points;
    }
    return reason;
  }
  const alone = await add(
    read,
    [read, ...steps].map(({ step }) => cold(step)),
  );
  if (alone) noteUnstaged(context, { steps: [read, read] }, `${alone} under a fresh name`);
  for (const partner of steps.filter((one) => touches(one, read))) {
    const before = partner.step;
    const reason = await add(partner, [cold(before)]);
    // An entry that all clients share, or that an earlier step fills, is only missing after a write.
    const evictors = [{ own: flows.earlierExcept(before, []) }, { own: [], hasSameName: true, isSameUser: true }];
    const isOwnOutput = read.sent?.uses.has(stepNameOf(before)) === true;
    const evicted = evictors.map(
      (competitors): Variant => ({ name: 'evicted', before, setup: { competitors, isEvicted: true } }),
    );
    const isUnstaged = isOwnOutput || (await add(partner, evicted)) !== undefined;
    if (reason && isUnstaged) noteUnstaged(context, { steps: [partner, read] }, `${reason} if it goes first`);
  }
  return all;
}
