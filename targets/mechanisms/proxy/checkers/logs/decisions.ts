/**
 * Lists the routing decisions of a single proxy, each with the choices that the proxy had. A decision that was concurrent with
 * another event is marked as uncertain, because their order is unknown.
 */
import type { Interval } from '#harness/core/measure/phases';
import type { Nanos, NodeId } from '#harness/core/model/types';
import { overlap, timerAfter } from '#targets/mechanisms/parts/checkers/logged-requests';
import { maxSavedRetries, retryShare } from '../../proxy.ts';
import { downtimesOf, ejectionsOf } from './pool.ts';
import type { Attempt, Call, Traffic } from './traffic.ts';

/** A call arrived or an attempt ended, and the proxy may have started another. */
interface ProxyEvent extends Interval {
  readonly call: Call;
  readonly ended: Attempt | undefined;
  readonly started: Attempt | undefined;
}

export interface Decision {
  readonly call: Call;
  readonly at: Nanos;
  readonly isRetry: boolean;
  /** Undefined if the proxy rejected the call, or did not retry it. */
  readonly chosen: NodeId | undefined;
  /** The backends that were in use and had room, with their requests in flight. Undefined if that is uncertain. */
  readonly candidates: ReadonlyMap<NodeId, number> | undefined;
  /** Lower and upper bounds for the retry budget. */
  readonly budget: readonly [min: number, max: number];
}

export function decisionsOf({ settings, backends, calls, checks }: Traffic): Decision[] {
  const steps = calls.flatMap((call) => stepsOf(call, settings.timeoutMs)).sort((a, b) => a.from - b.from);
  const absences = backends.flatMap((backend) => {
    const failures = steps.filter(({ ended }) => ended?.stub === backend && ended.result !== 'ok');
    return [...downtimesOf(backend, checks, settings), ...ejectionsOf(backend, failures, settings)];
  });
  const inFlight = new Map(backends.map((backend) => [backend, 0]));
  const count = (attempt: Attempt | undefined, by: number): void => {
    if (attempt !== undefined) inFlight.set(attempt.stub, (inFlight.get(attempt.stub) ?? 0) + by);
  };
  const candidatesAt = (step: ProxyEvent): Decision['candidates'] => {
    // An ejection that this very failure causes comes before the decision.
    const isChanging = absences.some(
      ({ start, end }) => (start.to !== step.to && overlap(start, step)) || overlap(end, step),
    );
    if (isChanging || steps.some((other) => other !== step && overlap(other, step))) return undefined;
    const absent = absences.filter(({ start, end }) => start.from <= step.to && step.to < end.from);
    const up = backends.filter((backend) => !absent.some((absence) => absence.backend === backend));
    const used = settings.hasFloor && up.length < backends.length / 2 ? backends : up;
    const hasRoom = (requests: number): boolean => !settings.sheds || requests < settings.mostRequests;
    return new Map(
      [...inFlight].filter(([id, requests]) => used.includes(id) && id !== step.ended?.stub && hasRoom(requests)),
    );
  };
  const [minBudget, maxBudget] = [budgetOver(steps, 'from', 'to'), budgetOver(steps, 'to', 'from')];
  return steps.flatMap((step): Decision[] => {
    const { call, ended, started, to: at } = step;
    const isRetry = ended !== undefined;
    const isDecision = !isRetry || (ended === call.attempts[0] && ended.result !== 'ok');
    const candidates = isDecision ? candidatesAt(step) : undefined;
    count(ended, -1);
    count(started, 1);
    const budget = [minBudget.get(step) ?? 0, maxBudget.get(step) ?? 0] as const;
    return isDecision ? [{ call, at, isRetry, chosen: started?.stub, candidates, budget }] : [];
  });
}

/** Each step comes after its cause and before its effect, which leaves only a few milliseconds. */
function stepsOf(call: Call, timeoutMs: number): ProxyEvent[] {
  let from = call.calledAt;
  return [undefined, ...call.attempts].map((ended, index) => {
    const started = call.attempts[index];
    const to = started?.sent.to ?? call.returnedAt;
    if (ended !== undefined) from = Math.min(ended.answered.from, timerAfter({ from, to }, timeoutMs).from);
    return { call, ended, started, from, to };
  });
}

/**
 * The retry budget before each step, if calls earn and retries spend at the given ends of their intervals. The budget is
 * capped, so earning early and spending late leaves the least.
 */
function budgetOver(
  steps: readonly ProxyEvent[],
  earnsAt: keyof Interval,
  spendsAt: keyof Interval,
): Map<ProxyEvent, number> {
  const timeOf = (step: ProxyEvent): Nanos => step[step.ended === undefined ? earnsAt : spendsAt];
  const before = new Map<ProxyEvent, number>();
  let budget = maxSavedRetries;
  for (const step of steps.toSorted((a, b) => timeOf(a) - timeOf(b))) {
    before.set(step, budget);
    if (step.ended === undefined) budget = Math.min(maxSavedRetries, budget + retryShare);
    else if (step.started !== undefined) budget--;
  }
  return before;
}
