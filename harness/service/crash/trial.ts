/**
 * Tries one point: sends a request into a trap, lets the system recover, and reads the invariants.
 *
 * A trial ends only when the invariants hold again. If the next fault came earlier, its restart could rescue or destroy the
 * work that this one left behind, and neither a pass nor a failure would belong to one point.
 */
import { isWrite } from '../../core/calls/effects.ts';
import type { ActiveFault } from '../../core/faults/cluster.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import { formatDuration } from '../../core/measure/format.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Call, Evidence, Nanos, NodeId, Operation } from '../../core/model/types.ts';
import { retryLimit } from '../actions/final-phase.ts';
import { pointNemesis } from './blame.ts';
import { maxRejections, type Profile, refusalOf } from './discover.ts';
import type { Point } from './points.ts';
import type { Request, Session } from './session.ts';
import { finish, prepare } from './steps.ts';
import { type NumberedCall, numbered, signatureOf } from './traffic.ts';

export interface TrialResult {
  /** False if an invariant did not hold afterwards, which ends the run. */
  readonly holds: boolean;
  /** Why the trial proves nothing. */
  readonly doubt?: string;
}

/** How many accepted requests may pass a trap before its point is given up. */
const maxMisses = { regular: 3, rare: 30 };
/** A request that is rejected anyway, as for a sold-out article, cannot have a second effect. Such a trial is repeated. */
const maxRepeats = 3;
/** How long to wait for the rest of a request's calls when the invariants already hold, as for a redelivery. */
const redeliveryTime = seconds(10);
const restartLimit = seconds(15);

/** The request that runs during a hold: the same one again, or a new one with the same input. */
type Rival = 'repeat' | 'competitor';

export async function tryPoint(session: Session, point: Point, profile: Profile): Promise<TrialResult> {
  if (point.fault !== 'hold') return untilHit(session, point, profile);
  if (!session.isIdempotent(point.action)) return untilHit(session, point, profile, 'competitor');
  const repeated = await untilHit(session, point, profile, 'repeat');
  if (!repeated.holds || repeated.doubt !== undefined) return repeated;
  return untilHit(session, point, profile, 'competitor');
}

async function untilHit(session: Session, point: Point, profile: Profile, rival?: Rival): Promise<TrialResult> {
  const { action, sample, isRare } = point;
  for (let [misses, rejections, repeats] = [0, 0, 0]; ; ) {
    // The recorded input is the likeliest to cause the call, but it may be used up, so it alternates with new ones.
    const isRecorded =
      (misses + rejections + repeats) % 2 === (isRare ? 0 : 1) && (isRare || rejections + repeats === 0);
    const fresh = isRecorded ? session.competitorOf({ action, input: sample.input }) : session.fresh(action);
    const outcome = await attempt(session, point, profile, fresh, rival);
    if (outcome === undefined) return { holds: false };
    const { last, isHit, doubt } = outcome;
    if (!isHit) {
      const isRejected = last.completion.type !== 'ok';
      if (isRejected ? ++rejections < maxRejections : ++misses < maxMisses[isRare ? 'rare' : 'regular']) continue;
      const why = isRejected
        ? `${rejections} requests were not accepted (${refusalOf(last, action)})`
        : `${misses} accepted requests did not make this call`;
      return { holds: true, ...(repeats === 0 && { doubt: `the fault was not injected: ${why}` }) };
    }
    if (doubt !== undefined) return { holds: true, doubt };
    // Rejecting a competitor may be the right answer, so only the trapped request counts.
    if (last.completion.type !== 'fail' || ++repeats > maxRepeats) return { holds: true };
  }
}

interface Outcome {
  /** The request's last attempt, or the earlier step that was not accepted. */
  readonly last: Operation;
  readonly isHit: boolean;
  readonly doubt?: string;
}

/** Sends one request into the trap. Resolves to undefined if an invariant did not hold. */
async function attempt(
  session: Session,
  point: Point,
  profile: Profile,
  fresh: Request,
  rival: Rival | undefined,
): Promise<Outcome | undefined> {
  // The competitor's earlier steps come first, because they could spring the trap, or wait for the held request.
  const requests: Request[] = [];
  for (const one of rival === 'competitor' ? [fresh, session.competitorOf(fresh)] : [fresh]) {
    const prepared = await prepare(session, one);
    if (prepared === undefined) return undefined;
    if ('refused' in prepared) return { last: prepared.refused, isHit: false };
    requests.push(prepared.request);
  }
  const [request = fresh, second = rival && request] = requests;
  const { sample, isRare } = point;
  const delay = isRare ? sample.endedAt - sample.sentAt : 0;
  const since = session.now();
  const hasMade = (calls: readonly NumberedCall[]): boolean => {
    const seen = new Set(numbered(session.ownSince(since, request.key)).map(({ name }) => name));
    return calls.every(({ name }) => seen.has(name));
  };
  const trap = await session.calls.trap(point.trap(request.key));
  let hasSprung = false;
  const notice = (): void => {
    hasSprung = true;
  };
  trap.sprung.then(notice, notice);
  const first = session.send(request);
  const isOver = (): boolean =>
    isRare
      ? session.now() >= since + delay
      : hasMade(profile.expected) && session.isQuiet(since, request.key, profile.quiet);
  const hasPassed = (): boolean => first().returnedAt !== undefined && (first().completion.type !== 'ok' || isOver());
  await session.until(() => hasSprung || hasPassed(), seconds(5) + 3 * profile.duration + delay);
  const hit = (await trap.disarm()).isSprung ? await trap.sprung : undefined;

  const outcome =
    hit === undefined
      ? { last: await session.conclude(request, first), isHit: false }
      : await inflict(session, { point, profile, request, first, hit, second });
  await finish(session, request, outcome.last);
  const isSettled = async (): Promise<boolean> => {
    await session.untilQuiet(since, request.key, profile.quiet);
    return session.settle();
  };
  if (!(await isSettled())) return undefined;
  const redelivered = queuedWork(profile, session);
  if (!outcome.isHit || outcome.last.completion.type !== 'ok' || hasMade(redelivered)) return outcome;
  session.status('waiting for the rest of its calls');
  await session.until(() => hasMade(redelivered), redeliveryTime, milliseconds(50));
  return (await isSettled()) ? outcome : undefined;
}

/** The writes of the services that take their work from a queue. What any other service has left undone stays undone. */
function queuedWork({ expected }: Profile, { controls }: Session): readonly NumberedCall[] {
  const polling = expected.filter(({ isPoll }) => isPoll).map(({ from }) => serviceOf(from));
  const serving = [...controls.clientNodes, ...expected.map(({ to }) => to)].map(serviceOf);
  const isWorker = (service: string): boolean => polling.includes(service) || !serving.includes(service);
  return expected.filter((call) => isWrite(call) && isWorker(serviceOf(call.from)));
}

interface Injection {
  readonly point: Point;
  readonly profile: Profile;
  readonly request: Request;
  readonly first: () => Operation;
  readonly hit: ActiveFault & { readonly call: Call };
  /** The request that runs during a hold. */
  readonly second: Request | undefined;
}

/** Records the fault, heals it, and lets the clients finish. */
async function inflict(session: Session, injection: Injection): Promise<Outcome> {
  const { point, request, first, hit, second } = injection;
  const { recorder, clientNodes } = session.controls;
  const { call, evidence } = hit;
  const meanwhile = second === request ? `${request.key} was sent again` : `${second?.key} ran with the same input`;
  const keys = [...new Set([request.key, second?.key ?? request.key])];
  const id = recorder.fault({
    nemesis: pointNemesis,
    options: { point: point.id, fault: point.fault, keys, call: call.id },
    nodes: [call.from],
    what: second === undefined ? point.window : `${point.window}, while ${meanwhile}`,
    from: call.answeredAt ?? call.sentAt,
    struck: [evidence],
  });
  const otherNode = clientNodes[(clientNodes.indexOf(first().node) + 1) % clientNodes.length];
  const secondAttempt = second && session.send(second, otherNode);
  if (second && secondAttempt) await untilEndedOrBlocked(session, injection, second, secondAttempt);

  let healed: Evidence | undefined;
  const heal = async (): Promise<void> => {
    const result = await hit.heal();
    recorder.heal(id, session.now(), [result]);
    if (point.fault.startsWith('kill')) await untilWorking(session, call.from);
    healed = result;
  };
  const [last, secondLast] = await Promise.all([
    session.conclude(request, first, () => healed !== undefined),
    second && secondAttempt && session.conclude(second, secondAttempt),
    heal(),
  ]);
  if (second && secondLast && second !== request) await finish(session, second, secondLast);
  const outcome = { last, isHit: true };
  if (!evidence.took) return { ...outcome, doubt: `the fault did not take effect: ${evidence.how}` };
  if (healed?.took === false) return { ...outcome, doubt: `the fault did not heal: ${healed.how}` };
  if (!session.needsRetry(last)) return outcome;
  return {
    ...outcome,
    doubt: `${request.key} still failed after ${formatDuration(retryLimit)} of retries (${refusalOf(last)})`,
  };
}

/** A correct system may make the second request wait for the first, which would never end. */
async function untilEndedOrBlocked(
  session: Session,
  { profile }: Injection,
  { key }: Request,
  operation: () => Operation,
): Promise<void> {
  const since = operation().calledAt;
  const patience: Nanos = milliseconds(300) + 3 * profile.slowestCall;
  const isBlocked = (call: Call): boolean =>
    call.sentAt >= since && session.now() - call.sentAt > patience && !session.background.has(signatureOf(call));
  const isOver = async (): Promise<boolean> => {
    const open = await session.calls.flush();
    return open.some(isBlocked) || (operation().returnedAt !== undefined && session.isQuiet(since, key, profile.quiet));
  };
  await session.until(isOver, milliseconds(1500) + profile.duration, milliseconds(25));
}

/** A worker has no port that shows that it is ready, but it resumes its polls. Its startup must not spring the next trap. */
async function untilWorking(session: Session, node: NodeId): Promise<void> {
  const since = session.now();
  const frequent = [...session.background].filter(([, { kind }]) => kind !== 'slow');
  if (session.controls.clientNodes.includes(node)) return;
  if (!frequent.some(([signature]) => JSON.parse(signature)[0] === serviceOf(node))) return;
  const isPoll = (call: Call): boolean =>
    call.from === node && call.sentAt >= since && session.background.has(signatureOf(call));
  const hasPolled = async (): Promise<boolean> =>
    [...(await session.calls.flush()), ...session.answeredSince(since)].some(isPoll);
  await session.until(hasPolled, restartLimit, milliseconds(50));
}
