/**
 * Plans `all-or-nothing`: after a fault, a step has its whole effect or none, and the whole if its client saw success. A retry
 * then behaves as it does without faults.
 */

import { sideOf } from '#harness/core/calls/match';
import type { CallFault } from '#harness/core/faults/cluster';
import { serviceOf } from '#harness/core/faults/topology';
import { stepIdOf, stepNameOf } from '#harness/core/model/flow-step';
import { type Batch, batchesOf, isEffect, lastOf, mayWrite } from '../calls/batches.ts';
import { linkOf, startOf } from '../calls/traffic.ts';
import { siteOf } from '../calls/trap.ts';
import type { Baseline, Execution, FlowPoint, Move, Schedule, StepProfile } from '../model.ts';

const windows = {
  cut: (text: string) => `lost its connection before \`${text}\``,
  'lose-reply': (text: string) => `lost the reply to \`${text}\``,
  hold: (text: string) => `was slow to send \`${text}\``,
  'kill-after': (text: string) => `was killed after \`${text}\``,
} as const satisfies Partial<Record<CallFault, unknown>>;
type Fault = keyof typeof windows;

const send = { do: 'send', request: 0 } as const;

const scheduleOf = (step: string, ...moves: readonly Move[]): Schedule => ({
  before: step,
  requests: [{ step }],
  moves: [...moves, { do: 'read' }, { do: 'retry', request: 0 }],
});

const baselinesOf = (step: string): readonly Baseline[] => [
  { name: 'without a fault', schedule: scheduleOf(step, send), ifAccepted: [true] },
  { name: 'never sent', schedule: scheduleOf(step), ifAccepted: [false] },
  { name: 'done, but not answered', schedule: scheduleOf(step, { ...send, answer: 'lost' }), ifAccepted: [false] },
];

/** @param killable the services that may be killed */
export function faultPoints(profile: StepProfile, killable: readonly string[]): readonly FlowPoint[] {
  const effects = batchesOf(profile.calls).filter(isEffect);
  return effects.flatMap((batch) => {
    const [{ from, transaction }] = batch;
    const next = effects.slice(effects.indexOf(batch) + 1).find(([other]) => other.from === from);
    const isEarly = (other: Batch): boolean =>
      linkOf(other[0]) !== linkOf(batch[0]) &&
      other[0].from === from &&
      startOf(other[0]) > (transaction?.calls[0]?.sentAt ?? Number.POSITIVE_INFINITY) &&
      startOf(other[0]) < startOf(batch[0]);
    const applies: Readonly<Record<Fault, boolean>> = {
      cut: !batch[0].isPoll,
      'lose-reply': sideOf('lose-reply', lastOf(batch)) !== undefined,
      // Another service has been told of something that is not committed yet.
      hold: effects.some(isEarly),
      'kill-after': killable.includes(serviceOf(from)),
    };
    // A restart is slow. Between two writes to one store a cut does the same, if the caller then gives up.
    const isLikeCut = next !== undefined && !next[0].isPoll && linkOf(next[0]) === linkOf(batch[0]);
    return (Object.keys(windows) as Fault[])
      .filter((fault) => applies[fault])
      .map((fault) => ({
        ...pointOf(profile, batch, fault),
        ...(fault === 'kill-after' && isLikeCut && { unless: pointOf(profile, next, 'cut').id }),
      }));
  });
}

/** Whether the caller wrote again after the fault, as it does if it reconnects or cleans up. A killed one could not. */
export const wentOn = ({ calls, injected }: Execution): boolean =>
  calls.some(
    (call) =>
      call.from === injected?.call.from &&
      call.id !== injected.call.id &&
      call.sentAt >= injected.call.sentAt &&
      mayWrite(call),
  );

function pointOf({ step, calls, like }: StepProfile, batch: Batch, fault: Fault): FlowPoint {
  const { site, id, caller, text } = siteOf(batch, calls, fault);
  return {
    id: `${stepIdOf(step)}/${id}`,
    action: stepIdOf(step),
    call: `${caller} → ${text}`,
    fault,
    window: `${caller} ${windows[fault](text)}`,
    group: step,
    rank: Object.keys(windows).indexOf(fault),
    place: `${like}/${caller}${fault === 'hold' ? '/slow-commit' : ''}`,
    schedule: scheduleOf(step, { do: 'inject', request: 0, site }),
    baselines: baselinesOf(step),
  };
}

/** An idempotent step has its effect once, however often it is sent. */
export const repeatPoint = ({ step, like }: StepProfile): FlowPoint => ({
  id: `${step}/repeat`,
  action: step,
  call: 'the client',
  fault: 'repeat',
  window: `\`${stepNameOf(step)}\` sent twice`,
  group: step,
  rank: -1,
  place: like,
  schedule: scheduleOf(step, send, send),
  baselines: [{ name: 'without a fault', schedule: scheduleOf(step, send) }],
});
