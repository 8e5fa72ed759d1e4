/**
 * Tries one point: sends a request into a trap, lets the system recover, and reads the invariants.
 *
 * A trial ends only when the invariants hold again. If the next fault came earlier, its restart could rescue or destroy the
 * work that this one left behind, and neither a pass nor a failure would belong to one point.
 */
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
import { numbered, signatureOf } from './traffic.ts';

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
  const delay = isRare ? sample.endedAt - sample.sentAt : 0;
  for (let [misses, rejections, repeats] = [0, 0, 0]; ; ) {
    // The recorded input is the likeliest to cause the call, but it may be used up, so it alternates with new ones.
    const isRecorded =
      (misses + rejections + repeats) % 2 === (isRare ? 0 : 1) && (isRare || rejections + repeats === 0);
    const request = isRecorded ? session.competitorOf({ action, input: sample.input }) : session.fresh(action);
    const since = session.now();
    const isComplete = (): boolean => {
      const seen = new Set(numbered(session.ownSince(since, request.key)).map(({ name }) => name));
      return profile.expected.every((name) => seen.has(name));
    };
    const trap = await session.calls.trap(point.trap(request.key));
    let hasSprung = false;
    const notice = (): void => {
      hasSprung = true;
    };
    trap.sprung.then(notice, notice);
    const first = session.send(request);
    const hasPassed = (): boolean =>
      first().returnedAt !== undefined &&
      (first().completion.type !== 'ok' ||
        (isRare ? session.now() >= since + delay : isComplete() && session.isQuiet(since, request.key, profile.quiet)));
    await session.until(() => hasSprung || hasPassed(), seconds(5) + 3 * profile.duration + delay);
    const hit = (await trap.disarm()).isSprung ? await trap.sprung : undefined;

    const { last, doubt } =
      hit === undefined
        ? { last: await session.conclude(request, first), doubt: undefined }
        : await inflict(session, { point, profile, request, first, hit, rival });
    await session.untilQuiet(since, request.key, profile.quiet);
    if (!(await session.settle())) return { holds: false };
    if (hit === undefined) {
      const isRejected = last.completion.type !== 'ok';
      if (isRejected ? ++rejections < maxRejections : ++misses < maxMisses[isRare ? 'rare' : 'regular']) continue;
      const why = isRejected
        ? `${rejections} requests were not accepted (${refusalOf(last)})`
        : `${misses} accepted requests did not make this call`;
      return { holds: true, ...(repeats === 0 && { doubt: `the fault was not injected: ${why}` }) };
    }
    if (last.completion.type === 'ok' && !isComplete()) {
      session.status('waiting for the rest of its calls');
      await session.until(isComplete, redeliveryTime, milliseconds(50));
      await session.untilQuiet(since, request.key, profile.quiet);
      if (!(await session.settle())) return { holds: false };
    }
    if (doubt !== undefined) return { holds: true, doubt };
    // Rejecting a competitor may be the right answer, so only the trapped request counts.
    if (last.completion.type !== 'fail' || ++repeats > maxRepeats) return { holds: true };
  }
}

interface Injection {
  readonly point: Point;
  readonly profile: Profile;
  readonly request: Request;
  readonly first: () => Operation;
  readonly hit: ActiveFault & { readonly call: Call };
  readonly rival: Rival | undefined;
}

/** Records the fault, heals it, and lets the clients finish. Resolves to the request's last attempt. */
async function inflict(session: Session, injection: Injection): Promise<{ last: Operation; doubt?: string }> {
  const { point, request, first, hit, rival } = injection;
  const { recorder, clientNodes } = session.controls;
  const { call, evidence } = hit;
  const second = rival === 'competitor' ? session.competitorOf(request) : rival && request;
  const meanwhile = rival === 'competitor' ? `${second?.key} ran with the same input` : `${request.key} was sent again`;
  const keys = [...new Set([request.key, second?.key ?? request.key])];
  const id = recorder.fault({
    nemesis: pointNemesis,
    options: { point: point.id, fault: point.fault, keys, call: call.id },
    nodes: [call.from],
    what: rival === undefined ? point.window : `${point.window}, while ${meanwhile}`,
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
  const [last] = await Promise.all([
    session.conclude(request, first, () => healed !== undefined),
    second && secondAttempt && session.conclude(second, secondAttempt),
    heal(),
  ]);
  if (!evidence.took) return { last, doubt: `the fault did not take effect: ${evidence.how}` };
  if (healed?.took === false) return { last, doubt: `the fault did not heal: ${healed.how}` };
  if (!session.needsRetry(last)) return { last };
  return {
    last,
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
  if (!frequent.some(([signature]) => JSON.parse(signature)[0] === serviceOf(node))) return;
  const isPoll = (call: Call): boolean =>
    call.from === node && call.sentAt >= since && session.background.has(signatureOf(call));
  const hasPolled = async (): Promise<boolean> =>
    [...(await session.calls.flush()), ...session.answeredSince(since)].some(isPoll);
  await session.until(hasPolled, restartLimit, milliseconds(50));
}
