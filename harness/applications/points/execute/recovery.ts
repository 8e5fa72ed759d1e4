/**
 * Tries one crash point: sends a request into a trap, lets the system recover, and reads the invariants.
 *
 * A trial ends only when the invariants hold again. If the next fault came earlier, its restart could rescue or destroy the
 * work that this one left behind, and neither a pass nor a failure would belong to one point.
 */

import { isWrite } from '#harness/core/calls/effects';
import { serviceOf } from '#harness/core/faults/topology';
import { formatDuration } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Call, NodeId, Operation } from '#harness/core/model/types';
import { refusalOf } from '#harness/service/actions/answers';
import { retryLimit } from '#harness/service/actions/final-phase';
import { type NumberedCall, numbered, signatureOf } from '../calls/traffic.ts';
import type { Injected } from '../model.ts';
import type { ActionProfile, CrashPoint } from '../plan/crash-points.ts';
import type { Executor, Request } from './executor.ts';
import { type Hit, recordFault, setTrap, untilEndedOrBlocked } from './inject.ts';
import { finish, maxRejections, prepare } from './steps.ts';

interface TrialResult {
  /** False if an invariant did not hold afterwards, which ends the run. */
  readonly holds: boolean;
  /** Why the trial proves nothing. */
  readonly inconclusive?: string;
}

/** How many accepted requests may pass a trap before its point is given up. */
const maxMisses = { regular: 3, rare: 30 };
/** A request that is rejected anyway, as for a sold-out article, cannot have a second effect. Such a trial is repeated. */
const maxRepeats = 3;
/** How long to wait for the rest of a request's calls when the invariants already hold, as for a redelivery. */
const redeliveryTime = seconds(10);
const restartLimit = seconds(15);

/** The request that runs during a hold: the same one again, or a new one with the same input. */
type Competitor = 'repeat' | 'competitor';

export async function tryCrashPoint(
  executor: Executor,
  point: CrashPoint,
  profile: ActionProfile,
): Promise<TrialResult> {
  if (point.fault !== 'hold') return untilHit(executor, point, profile);
  if (!executor.isIdempotent(point.action)) return untilHit(executor, point, profile, 'competitor');
  const repeated = await untilHit(executor, point, profile, 'repeat');
  if (!repeated.holds || repeated.inconclusive !== undefined) return repeated;
  return untilHit(executor, point, profile, 'competitor');
}

async function untilHit(
  executor: Executor,
  point: CrashPoint,
  profile: ActionProfile,
  competitor?: Competitor,
): Promise<TrialResult> {
  const { action, sample, isRare } = point;
  for (let [misses, rejections, repeats] = [0, 0, 0]; ;) {
    // The recorded input is the likeliest to cause the call, but it may be used up, so it alternates with new ones.
    const isRecorded =
      (misses + rejections + repeats) % 2 === (isRare ? 0 : 1) && (isRare || rejections + repeats === 0);
    const fresh = isRecorded ? executor.competitorOf({ action, input: sample.input }) : executor.fresh(action);
    const outcome = await attempt(executor, point, profile, fresh, competitor);
    if (outcome === undefined) return { holds: false };
    const { last, isHit, inconclusive } = outcome;
    if (!isHit) {
      const isRejected = last.completion.type !== 'ok';
      if (isRejected ? ++rejections < maxRejections : ++misses < maxMisses[isRare ? 'rare' : 'regular']) continue;
      const why = isRejected
        ? `${rejections} requests were not accepted (${refusalOf(last, action)})`
        : `${misses} accepted requests did not make this call`;
      return { holds: true, ...(repeats === 0 && { inconclusive: `the fault was not injected: ${why}` }) };
    }
    if (inconclusive !== undefined) return { holds: true, inconclusive };
    // Rejecting a competitor may be the right answer, so only the trapped request counts.
    if (last.completion.type !== 'fail' || ++repeats > maxRepeats) return { holds: true };
  }
}

interface Outcome {
  /** The request's last attempt, or the earlier step that was not accepted. */
  readonly last: Operation;
  readonly isHit: boolean;
  readonly inconclusive?: string;
}

/** Sends one request into the trap. Resolves to undefined if an invariant did not hold. */
async function attempt(
  executor: Executor,
  point: CrashPoint,
  profile: ActionProfile,
  fresh: Request,
  competitor: Competitor | undefined,
): Promise<Outcome | undefined> {
  // The competitor's earlier steps come first, because they could spring the trap, or wait for the held request.
  const requests: Request[] = [];
  for (const one of competitor === 'competitor' ? [fresh, executor.competitorOf(fresh)] : [fresh]) {
    const prepared = await prepare(executor, one);
    if (prepared === undefined) return undefined;
    if ('refused' in prepared) return { last: prepared.refused, isHit: false };
    requests.push(prepared.request);
  }
  const [request = fresh, second = competitor && request] = requests;
  const { sample, isRare } = point;
  const delay = isRare ? sample.endedAt - sample.sentAt : 0;
  const since = executor.now();
  const hasMade = (calls: readonly NumberedCall[]): boolean => {
    const seen = new Set(numbered(executor.ownSince(since, request.key)).map(({ name }) => name));
    return calls.every(({ name }) => seen.has(name));
  };
  const trap = await setTrap(executor, point.site, request.key);
  const first = executor.send(request);
  const isOver = (): boolean =>
    isRare
      ? executor.now() >= since + delay
      : hasMade(profile.expected) && executor.isQuiet(since, request.key, profile.quiet);
  const hasPassed = (): boolean => first().returnedAt !== undefined && (first().completion.type !== 'ok' || isOver());
  await executor.until(() => trap.hasSprung() || hasPassed(), seconds(5) + 3 * profile.duration + delay);
  const hit = await trap.disarm();

  const outcome =
    hit === undefined
      ? { last: await executor.conclude(request, first), isHit: false }
      : await inflict(executor, { point, profile, request, first, hit, second });
  await finish(executor, request, outcome.last);
  const isSettled = async (): Promise<boolean> => {
    await executor.untilQuiet(since, request.key, profile.quiet);
    return executor.settle();
  };
  if (!(await isSettled())) return undefined;
  const redelivered = queuedWork(profile, executor);
  if (!outcome.isHit || outcome.last.completion.type !== 'ok' || hasMade(redelivered)) return outcome;
  executor.progress(['wait', 'waiting for the rest of its calls']);
  await executor.until(() => hasMade(redelivered), redeliveryTime, milliseconds(50));
  return (await isSettled()) ? outcome : undefined;
}

/** The writes of the services that take their work from a queue. What any other service has left undone stays undone. */
function queuedWork({ expected }: ActionProfile, { controls }: Executor): readonly NumberedCall[] {
  const polling = expected.filter(({ isPoll }) => isPoll).map(({ from }) => serviceOf(from));
  const serving = [...controls.clientNodes, ...expected.map(({ to }) => to)].map(serviceOf);
  const isWorker = (service: string): boolean => polling.includes(service) || !serving.includes(service);
  return expected.filter((call) => isWrite(call) && isWorker(serviceOf(call.from)));
}

interface Injection {
  readonly point: CrashPoint;
  readonly profile: ActionProfile;
  readonly request: Request;
  readonly first: () => Operation;
  readonly hit: Hit;
  /** The request that runs during a hold. */
  readonly second: Request | undefined;
}

/** Records the fault, heals it, and lets the clients finish. */
async function inflict(executor: Executor, injection: Injection): Promise<Outcome> {
  const { point, profile, request, first, hit, second } = injection;
  const { clientNodes } = executor.controls;
  const meanwhile = second === request ? `${request.key} was sent again` : `${second?.key} ran with the same input`;
  const keys = [...new Set([request.key, second?.key ?? request.key])];
  const window = second === undefined ? point.window : `${point.window}, while ${meanwhile}`;
  const healFault = recordFault(executor, { ...point, window }, hit, keys);
  const otherNode = clientNodes[(clientNodes.indexOf(first().node) + 1) % clientNodes.length];
  const secondAttempt = second && executor.send(second, otherNode);
  const [stuck, limit] = [milliseconds(300) + 3 * profile.slowestCall, milliseconds(1500) + profile.duration];
  if (secondAttempt) await untilEndedOrBlocked(executor, secondAttempt, { quiet: profile.quiet, stuck, limit });

  let healed: Injected | undefined;
  const heal = async (): Promise<void> => {
    const result = await healFault();
    if (point.fault.startsWith('kill')) await untilWorking(executor, hit.call.from);
    healed = result;
  };
  const [last, secondLast] = await Promise.all([
    executor.conclude(request, first, () => healed !== undefined),
    second && secondAttempt && executor.conclude(second, secondAttempt),
    heal(),
  ]);
  if (second && secondLast && second !== request) await finish(executor, second, secondLast);
  const outcome = { last, isHit: true };
  if (healed?.inconclusive !== undefined) return { ...outcome, inconclusive: healed.inconclusive };
  if (!executor.needsRetry(last)) return outcome;
  return {
    ...outcome,
    inconclusive: `${request.key} still failed after ${formatDuration(retryLimit)} of retries (${refusalOf(last)})`,
  };
}

/** A worker has no port that shows that it is ready, but it resumes its polls. Its startup must not spring the next trap. */
async function untilWorking(executor: Executor, node: NodeId): Promise<void> {
  const since = executor.now();
  const frequent = [...executor.background].filter(([, { kind }]) => kind !== 'slow');
  if (executor.controls.clientNodes.includes(node)) return;
  if (!frequent.some(([signature]) => JSON.parse(signature)[0] === serviceOf(node))) return;
  const isPoll = (call: Call): boolean =>
    call.from === node && call.sentAt >= since && executor.background.has(signatureOf(call));
  const hasPolled = async (): Promise<boolean> =>
    [...(await executor.calls.flush()), ...executor.answeredSince(since)].some(isPoll);
  await executor.until(hasPolled, restartLimit, milliseconds(50));
}
