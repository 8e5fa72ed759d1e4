/** Plans `races`: two steps that overlap must end as one of their serial orders does, or with a clean refusal. */

import { isSql } from '../../../core/calls/transactions.ts';
import { stepNameOf } from '../../../core/model/flow-step.ts';
import { type Batch, batchesOf, isEffect, mayWrite } from '../calls/batches.ts';
import { type NumberedCall, tableOf } from '../calls/traffic.ts';
import { siteOf } from '../calls/trap.ts';
import {
  type Baseline,
  type FlowPoint,
  type FlowRequest,
  isTwice,
  type Move,
  type Schedule,
  type StepProfile,
} from '../model.ts';

export interface Pair {
  /** In the order of the flow. Both are sent from the state before the first. */
  readonly steps: readonly [StepProfile, StepProfile];
  /** Who sends the second one. */
  readonly from?: FlowRequest['from'];
}

type Side = 0 | 1;

export function pairsOf(steps: readonly StepProfile[]): readonly Pair[] {
  const touches = (a: StepProfile, b: StepProfile): boolean =>
    [...a.tables].some(
      (table) => b.tables.has(table) || b.calls.some(({ request }) => request.includes(table.split('.').at(-1) ?? '')),
    );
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
export const sidesOf = ({ steps: [a, b] }: Pair): readonly Side[] => (a === b ? [0] : [0, 1]);

/** How the IDs of the points end at which this side is held. */
export const endingOf = ({ steps, from }: Pair, held: Side): string => `/with/${from ?? steps[1 - held]?.step}`;

/** Whether the second request may be refused in the state before the first, so that the two cannot overlap. */
export const mayBeRefused = ({ steps: [a, b], from }: Pair): boolean => a !== b || from === 'another-session';

export const requestNames = (requests: readonly FlowRequest[]): readonly string[] =>
  requests.map(({ step, from }, index) => {
    if (from !== undefined) return `${from.replace('-', ' ')}'s ${stepNameOf(step)}`;
    return `${index > 0 && isTwice(requests) ? 'a second ' : ''}${stepNameOf(step)}`;
  });

const scheduleOf = ({ steps: [a, b], from }: Pair, moves: readonly Move[]): Schedule => ({
  before: a.step,
  requests: [{ step: a.step }, { step: b.step, from }],
  moves: [...moves, { do: 'read' }],
});

/** The requests one after the other. One that is left out stands for a clean refusal. */
export function serialOrder(pair: Pair, order: readonly number[]): Baseline {
  const answerOf = (request: number) =>
    request === 1 && order[1] === 0 && mayBeRefused(pair) ? 'required' : undefined;
  const schedule = scheduleOf(
    pair,
    order.map((request) => ({ do: 'send', request, answer: answerOf(request) })),
  );
  const name = order.map((side) => requestNames(schedule.requests)[side]).join(', then ');
  if (order.length === 2) return { name, schedule };
  return { name: name ? `${name} alone` : 'neither', schedule, ifAccepted: [order.includes(0), order.includes(1)] };
}

/** @param calls those of the held request */
export function racePoints(pair: Pair, held: Side, calls: readonly NumberedCall[]): readonly FlowPoint[] {
  const [{ step }, other, sender] = [pair.steps[held], 1 - held, pair.from?.replace('-', ' ')];
  return edgesOf(calls).map((batch) => {
    const { site, id, caller, text } = siteOf(batch, calls, 'hold');
    const schedule = scheduleOf(pair, [{ do: 'inject', request: held, site, meanwhile: other }]);
    const [isSame, partner = ''] = [isTwice(schedule.requests), requestNames(schedule.requests)[other]];
    const isAtCommit = /COMMIT/.test(site.call.label);
    const likeliest = isAtCommit ? [held, other] : [other, held];
    const orders = [likeliest, likeliest.toReversed(), [0], [1], []].filter(([first]) => !isSame || first !== 1);
    const meanwhile = sender ? `${sender}'s` : isSame ? 'a second one' : `\`${partner}\``;
    return {
      id: `${step}/${id}${endingOf(pair, held)}`,
      action: step,
      call: `${caller} → ${text}`,
      fault: isSame ? 'itself' : (sender ?? partner),
      window: `\`${stepNameOf(step)}\` held before \`${text}\`, while ${meanwhile} ran`,
      group: JSON.stringify(schedule.requests),
      rank: (sender === undefined ? 0 : 2) + Number(isAtCommit),
      // Two users who share a row race as one user does.
      place: [...new Set(pair.steps.map(({ like }) => like))].sort().join('+'),
      schedule,
      baselines: orders.map((order) => serialOrder(pair, order)),
    };
  });
}

/**
 * Every write outside a transaction, and the first write and the commit of each one. A write to a table that the request has read
 * counts as the first, because an application may touch a session or a counter before it reads what it will change.
 */
function edgesOf(calls: readonly NumberedCall[]): readonly Batch[] {
  const followsRead = (write: NumberedCall): boolean =>
    calls.slice(0, calls.indexOf(write)).some((call) => !mayWrite(call) && tableOf(call) === tableOf(write));
  function isFirstWrite(call: NumberedCall): boolean {
    const writes = calls.filter((other) => other.transaction === call.transaction && mayWrite(other));
    return isSql(call) && call.transaction !== undefined && (writes.find(followsRead) ?? writes[0]) === call;
  }
  const batches = batchesOf(calls).filter(([{ isPoll }]) => !isPoll);
  // Requests often share one connection to Redis. The second then waits behind a held write, and only a held read lets both read first.
  function isSharedRead(batch: Batch, index: number): boolean {
    const next = batches.slice(index + 1).find(([{ connection }]) => connection === batch[0].connection);
    return batch[0].protocol === 'redis' && next !== undefined && isEffect(next);
  }
  return batches.filter((batch, index) => isEffect(batch) || batch.some(isFirstWrite) || isSharedRead(batch, index));
}
