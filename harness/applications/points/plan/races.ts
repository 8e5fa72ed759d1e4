/** Plans `races`: two steps that overlap must end as one of their serial orders does, or with a clean refusal. */

import { stepIdOf, stepNameOf } from '#harness/core/model/flow-step';
import type { Call } from '#harness/core/model/types';
import type { Batch } from '../calls/batches.ts';
import type { NumberedCall } from '../calls/traffic.ts';
import { siteOf } from '../calls/trap.ts';
import {
  type Baseline,
  type FlowPoint,
  type FlowRequest,
  isTwice,
  type Move,
  type Schedule,
  type StepProfile,
  type Variant,
} from '../model.ts';
import { type Hold, holdsOf } from './holds.ts';

export interface Pair {
  /** In the order of the flow. Without a variant, both are sent from the state before the first. */
  readonly steps: readonly [StepProfile, StepProfile];
  /** Who sends the second one. */
  readonly from?: FlowRequest['from'];
  readonly variant?: Variant;
}

export type Side = 0 | 1;

/** Whether `b` reads or writes a table that `a` changes. Keys that expire are in no table, so any use of Redis counts. */
export const touches = (
  a: Pick<StepProfile, 'tables'>,
  b: Pick<StepProfile, 'tables'> & { readonly calls: readonly Call[] },
): boolean =>
  (a.tables.size === 0 && b.calls.some(({ protocol }) => protocol === 'redis')) ||
  [...a.tables].some(
    (table) => b.tables.has(table) || b.calls.some(({ request }) => request.includes(table.split('.').at(-1) ?? '')),
  );

export function pairsOf(steps: readonly StepProfile[]): readonly Pair[] {
  return steps.flatMap((a, index): Pair[] => [
    ...steps
      .slice(index)
      .filter((b) => a === b || touches(a, b) || touches(b, a))
      .map((b): Pair => ({ steps: [a, b] })),
    { steps: [a, a], from: 'another-user' },
    // The lock on the row of their session would keep two requests apart.
    ...([...a.tables].some((table) => /session/i.test(table))
      ? [{ steps: [a, a], from: 'another-session' } as const]
      : []),
  ]);
}

/** The sides that can be held. */
export const sidesOf = ({ steps: [a, b] }: Pair): readonly Side[] =>
  stepIdOf(a.step) === stepIdOf(b.step) ? [0] : [0, 1];

/** How the IDs of the points end at which this side is held. */
export function endingOf({ steps, from, variant }: Pair, held: Side): string {
  const [own, other] = [steps[held].step, steps[1 - held]?.step ?? ''];
  const isOfSameShape = own !== other && stepIdOf(own) === stepIdOf(other);
  return `/with/${from ?? (isOfSameShape ? 'another-request' : stepIdOf(other))}${variant ? `/${variant.name}` : ''}`;
}

/** Whether the second request may be refused in the state before the first, so that the two cannot overlap. */
export const mayBeRefused = ({ steps: [a, b], from }: Pair): boolean => a !== b || from === 'another-session';

export const requestNames = (requests: readonly FlowRequest[]): readonly string[] =>
  requests.map(({ step, from, edit }, index) => {
    const name = `${edit ? 'reversed ' : ''}${stepNameOf(step)}`;
    if (from !== undefined) return `${from.replace('-', ' ')}'s ${name}`;
    if (index === 0 || name !== stepNameOf(requests[0]?.step ?? '')) return name;
    return `${isTwice(requests) ? 'a second' : 'another'} ${name}`;
  });

/** Puts the step's part of such a name in backticks. */
export const quotedName = (name: string): string => name.replace(/(\b[A-Z]+ \S*\/.*|\S+)$/, '`$&`');

export const requestsOf = ({ steps: [a, b], from, variant }: Pair): readonly FlowRequest[] => [
  { step: a.step },
  { step: b.step, from, edit: variant?.edit },
];

const scheduleOf = (pair: Pair, moves: readonly Move[]): Schedule => ({
  before: pair.variant?.before ?? pair.steps[0].step,
  setup: pair.variant?.setup,
  requests: requestsOf(pair),
  moves: [...moves, { do: 'read' }],
});

/** The requests one after the other. One that is left out stands for a clean refusal. */
export function serialOrder(pair: Pair, order: readonly number[]): Baseline {
  const isUnsure = order.length === 2 && (pair.variant !== undefined || (order[0] === 1 && mayBeRefused(pair)));
  const answerOf = (request: number) => (isUnsure && request === order[0] ? 'required' : undefined);
  const schedule = scheduleOf(
    pair,
    order.map((request) => ({ do: 'send', request, answer: answerOf(request) })),
  );
  const name = order.map((side) => requestNames(schedule.requests)[side]).join(', then ');
  if (order.length === 2) return { name, schedule };
  return { name: name ? `${name} alone` : 'neither', schedule, ifAccepted: [order.includes(0), order.includes(1)] };
}

const circumstances: Readonly<Record<Variant['name'], string>> = {
  late: 'with the earlier step sent again',
  reversed: 'with the items in the opposite order',
  cold: 'before any other read',
  evicted: 'right after a write',
  'first-use': 'on a new stack',
  'at-limit': 'with room for only one',
};

/** @param calls those of the held request */
export function racePoints(
  pair: Pair,
  held: Side,
  calls: readonly NumberedCall[],
  holds: readonly Hold[] = holdsOf(calls),
): readonly FlowPoint[] {
  const [{ step }, other, sender] = [pair.steps[held], 1 - held, pair.from?.replace('-', ' ')];
  const [{ variant }, isOneStep] = [pair, pair.steps[0] === pair.steps[1]];
  const idOf = (batch: Batch, holdsReply?: true): string =>
    `${stepIdOf(step)}/${siteOf(batch, calls, 'hold', holdsReply).id}${endingOf(pair, held)}`;
  return holds.map(({ batch, after, holdsReply }) => {
    const { site, caller, text } = siteOf(batch, calls, 'hold', holdsReply);
    const schedule = scheduleOf(pair, [{ do: 'inject', request: held, site, meanwhile: other }]);
    const [isSame, partner = ''] = [isTwice(schedule.requests), requestNames(schedule.requests)[other]];
    const isAtCommit = /COMMIT/.test(site.call.label);
    const likeliest = isAtCommit ? [held, other] : [other, held];
    const orders = [likeliest, likeliest.toReversed(), [0], [1], []].filter(([first]) => !isSame || first !== 1);
    const meanwhile = sender ? `${sender}'s` : isOneStep ? 'a second one' : quotedName(partner);
    return {
      id: idOf(batch, holdsReply),
      ...(after && { unless: idOf(after) }),
      variant,
      action: stepIdOf(step),
      call: `${caller} → ${text}`,
      fault: (sender ?? (isOneStep ? 'itself' : partner)) + (variant ? ` (${variant.name})` : ''),
      window: `\`${stepNameOf(step)}\` held ${holdsReply ? 'after' : 'before'} \`${text}\`, while ${meanwhile} ran${variant ? `, ${circumstances[variant.name]}` : ''}`,
      group: JSON.stringify([schedule.requests, variant?.name]),
      rank: (sender === undefined ? 0 : 2) + Number(isAtCommit),
      // Two users who share a row race as one user does.
      place: [...new Set(pair.steps.map(({ like }) => like))].sort().join('+'),
      schedule,
      baselines: orders.map((order) => serialOrder(pair, order)),
    };
  });
}
