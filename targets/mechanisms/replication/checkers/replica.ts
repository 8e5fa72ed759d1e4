/** Protocol rules for replicas: appending the primary's entries and serving reads. */
import { allSent, hasPassed, mayHavePassed, never } from '../../parts/rules.ts';
import type { Answer, Request, Ship } from '../messages.ts';
import type { NodeState } from '../replication.ts';
import type { Context, Rule, RuleStep } from './step.ts';
import { epochAt, isFromPrimary } from './step.ts';

export function followerRules({ demand }: Context): Rule {
  return (step) => {
    const { before, state, received, peer } = step;
    const answer = allSent(step, 'shipped')[0]?.body;
    if (answer?.matches)
      demand(
        answer.has <= state.durable && state.primary === step.sent[0]?.to,
        'a replica must acknowledge only durable entries, and only to the current primary',
      );
    if (received?.type !== 'ship') return;
    const { after, afterEpoch, entries } = received;
    if (!isFromPrimary(step))
      return demand(
        answer?.matches === false && state.primary === before.primary,
        'entries from a previous primary must be rejected',
      );
    demand(state.primary === peer, 'a replica must follow the node that sends entries in its epoch');
    if (epochAt(before, after) !== afterEpoch) {
      const start = before.starts.find(([, epoch]) => epoch === epochAt(before, after))?.[0] ?? before.length + 1;
      return demand(
        answer?.matches === false && answer.has === start - 1,
        'after a mismatch, the comparison must resume before the conflicting epoch',
      );
    }
    const end = after + entries.length;
    const hasEntries = (log: NodeState): boolean =>
      entries.every(({ epoch }, index) => epochAt(log, after + index + 1) === epoch);
    demand(
      hasEntries(state) && state.length === (hasEntries(before) ? before.length : end),
      'new entries must end the log, and known entries must not change it',
    );
    if (hasEntries(before))
      demand(answer?.has === Math.min(end, state.durable), 'known entries must be acknowledged immediately');
    const allowed = Math.min(end, received.visible);
    demand(
      state.visible >= allowed && state.visible <= Math.max(allowed, before.visible),
      'a replica must advance its visible position as far as the primary allows',
    );
    if (state.visible > allowed)
      demand(
        epochAt(state, state.visible) === epochAt(before, state.visible),
        'truncated entries must not stay visible',
      );
  };
}

export function readRules({ demand, settings: { mode }, lease }: Context): Rule {
  let life: number | undefined;
  let fresh = never;
  /** The key of each entry that this process received, by position and epoch. */
  const keys = new Map<string, string | null>();

  return (step) => {
    const { state, received, cause } = step;
    life ??= allSent(step, 'shipped')[0]?.body.said.life;
    if (
      received?.type === 'ship' &&
      isFromPrimary(step) &&
      epochAt(step.before, received.after) === received.afterEpoch
    )
      learn(received, state);
    if (cause.kind === 'request' && state.role !== 'primary') checkResponse(step, cause.body as Request);
  };

  function learn({ after, entries, heard: echo, visible }: Ship, state: NodeState): void {
    for (const [index, { epoch, command }] of entries.entries())
      keys.set(`${after + index + 1} ${epoch}`, command?.key ?? null);
    const isUpToDate = state.visible >= visible && epochAt(state, visible) === state.epoch;
    if (echo !== null && echo.life === life && isUpToDate && echo.at > fresh.to) fresh = { from: echo.at, to: echo.at };
  }

  function checkResponse(step: RuleStep, request: Request): void {
    const { state } = step;
    const answer = step.answers[0]?.body as Answer | undefined;
    if (!answer?.ok)
      demand(
        answer !== undefined && 'primary' in answer && answer.primary === state.primary,
        'a replica that rejects a request must name the primary',
      );
    if (request.action !== 'read') return;
    const hidden = Array.from({ length: mode === 'sync' ? state.length - state.visible : 0 }, (_, index) =>
      keys.get(`${state.length - index} ${epochAt(state, state.length - index)}`),
    );
    const isStale = hidden.includes(request.key) || (mode === 'semi-sync' && request.seen > state.visible);
    if (answer?.ok) demand(!isStale && !hasPassed(lease, fresh, step), 'a lagging replica must not serve reads');
    else
      demand(
        isStale || hidden.includes(undefined) || mayHavePassed(lease, fresh, step),
        'an up-to-date replica must serve reads',
      );
  }
}
