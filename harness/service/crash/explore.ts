/** A crash test of a service: discovers the calls of each action, and tries a fault at each, until one violates an invariant. */
import { serviceOf } from '../../core/faults/topology.ts';
import { formatDuration } from '../../core/measure/format.ts';
import { seconds } from '../../core/model/define.ts';
import type { Controls, Driver } from '../../core/model/driver.ts';
import { missingCallsNote, type Nanos } from '../../core/model/types.ts';
import type { Checker } from '../../core/model/verdict.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { assertionsChecker } from '../actions/checker.ts';
import { watchTimeOf } from '../actions/final-phase.ts';
import type { Application } from '../actions/workload.ts';
import { checkerOf } from '../invariants/checker.ts';
import { blaming } from './blame.ts';
import { retryWithoutFaults } from './branches.ts';
import { type Coverage, coverageOf, describeOmissions, effectOf } from './coverage.ts';
import { discover, type Profile, recordAccepted, warmUp } from './discover.ts';
import type { Point } from './points.ts';
import { Session } from './session.ts';
import { type TrialResult, tryPoint } from './trial.ts';

export interface CrashTestOptions {
  readonly application: Application;
  /** Only these actions are explored. Default: all. */
  readonly actions?: readonly string[];
  /** Chooses the points to try, in order. `notes` say which callers are not killed. */
  choose(points: readonly Point[], notes: readonly string[]): Iterable<Point>;
  /** Called when a point begins, or with what the run is waiting for. */
  status(text: string, point?: Point): void;
  /** @param result `evidence` says what each injection was seen to hit */
  tried(point: Point, result: TrialResult & { readonly evidence: readonly string[] }, duration: Nanos): void;
  /** Called before the first point, and again at the end. `watched` is the time spent on late effects. */
  counted(coverage: Coverage, watched: Nanos): void;
  /** Whether the user has left out points. Calls without points then do not make the run inconclusive. */
  isShortened(): boolean;
}

export { byLikelihood } from './order.ts';

/** `sometimes` describes what a load must reach, and a crash test has no load. */
export const crashCheckers = (application: Application, others: readonly Checker[]): readonly Checker[] =>
  [
    ...application.invariants.filter(({ sometimes }) => sometimes === undefined).map(checkerOf),
    assertionsChecker(application),
    ...others,
  ].map((checker) => blaming(checker, application));

export const crashTest =
  (options: CrashTestOptions): Driver =>
  async (controls) => {
    const { application, actions = [...application.actions.keys()], status } = options;
    let current: Point | undefined;
    const session = new Session(controls, callsOf(controls), application, (text) => status(text, current));
    const doubts: string[] = [];
    const stopped = (when: string): readonly string[] => [...doubts, `the invariants did not hold ${when}`];

    status('watching the idle system');
    if (!(await session.observeIdle())) return stopped('before the first request');
    if (!(await warmUp(session))) return stopped('without faults');
    const discovered = await discover(session, actions);
    if (discovered === undefined) return stopped('without faults');
    const profiles = new Map<string, Profile>();
    for (const [action, found] of discovered) {
      if (typeof found === 'string') doubts.push(found);
      else profiles.set(action, found);
    }
    const all = [...profiles.values()].flatMap(({ points }) => points);
    /** Resolves to the omissions that make the run inconclusive. */
    const count = async (watched = 0): Promise<readonly string[]> => {
      const { leftovers: _, ...coverage } = await coverageOf(session, all, [...profiles.keys()]);
      options.counted(coverage, watched);
      return describeOmissions(coverage.omissions.filter((omission) => effectOf(omission) === 'inconclusive'));
    };
    const gaps = await count();
    if (all.every(({ isRedundant }) => isRedundant) && doubts.length === 0)
      return gaps.length > 0 ? gaps : ['no action caused a call from one container to another'];
    const nodes = controls.cluster.nodes.map(serviceOf);
    const spared = all.filter(({ fault, caller }) => fault.startsWith('kill') && !nodes.includes(caller));
    const notes = [...new Set(spared.map(({ caller }) => `Not killed, because it is not in \`nodes\`: ${caller}`))];
    const points = all.filter((point) => !spared.includes(point));

    const from = session.now();
    for (const point of options.choose(points, notes)) {
      session.faultPeriod ??= { from, to: Number.POSITIVE_INFINITY };
      current = point;
      status('', point);
      const start = session.now();
      const result = await tryPoint(session, point, profiles.get(point.action) as Profile);
      const faults = controls.recorder.soFar().faults.filter((fault) => fault.options.point === point.id);
      const evidence = faults.flatMap(({ struck }) => struck.map(({ how }) => controls.mask(how)));
      options.tried(
        point,
        { ...result, ...(result.doubt && { doubt: controls.mask(result.doubt) }), evidence },
        session.now() - start,
      );
      if (!result.holds) {
        await count();
        return stopped(`at the point ${point.id}`);
      }
      if (result.doubt !== undefined) doubts.push(`${point.id}: ${result.doubt}`);
    }
    if (current === undefined) return doubts;
    current = undefined;
    const lastPointAt = session.now();
    let holds = await awaitLateEffects(session);
    const watched = session.now() - lastPointAt;
    for (const action of profiles.keys()) {
      const last = session.requests().findLast((request) => request.action === action);
      if (!holds || last?.completion.type === 'ok') continue;
      // The invariants hold trivially if every request is refused.
      const found = await recordAccepted(session, action, 1);
      if (typeof found === 'string')
        doubts.push(
          `after the faults, ${found}: look for a lock that was left behind, or use inputs that do not run out`,
        );
      holds = found !== undefined;
    }
    session.faultPeriod = { from, to: session.now() };
    holds &&= options.isShortened() || (await retryWithoutFaults(session, all));
    const remaining = await count(watched);
    if (!holds) return stopped('after the last point');
    return options.isShortened() ? doubts : [...doubts, ...remaining];
  };

/** Any fault may leave work that is repeated after a long timeout. Resolves to whether the invariants still hold. */
async function awaitLateEffects(session: Session): Promise<boolean> {
  const end = session.now() + Math.max(seconds(2), watchTimeOf(session.application.invariants));
  while (session.now() < end) {
    const left = seconds(Math.ceil((end - session.now()) / seconds(1)));
    session.status(`watching for late effects (${formatDuration(left)} left)`);
    await session.controls.sleep(seconds(2));
    if (!(await session.settle())) return false;
  }
  return true;
}

export function callsOf({ cluster, recorder }: Controls) {
  if (cluster.calls !== undefined) return cluster.calls;
  const reason = recorder.soFar().events.find(({ name }) => name === missingCallsNote)?.data;
  throw new HarnessError({
    code: 'missing',
    message: `The calls between the services cannot be intercepted here${typeof reason === 'string' ? `: ${reason}` : ''}.`,
    hint: 'Remove `recordCalls: false` if the service has it. Otherwise run `pitchpole doctor`.',
  });
}
