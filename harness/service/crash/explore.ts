/** A crash test of a service: discovers the calls of each action, and tries a fault at each, until one violates an invariant. */
import { serviceOf } from '../../core/faults/topology.ts';
import { formatDuration } from '../../core/measure/format.ts';
import { seconds } from '../../core/model/define.ts';
import type { Controls, Driver } from '../../core/model/driver.ts';
import { missingCallsNote, type Nanos } from '../../core/model/types.ts';
import type { Checker } from '../../core/model/verdict.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { Application } from '../actions/workload.ts';
import { checkerOf } from '../invariants/checker.ts';
import { blaming } from './blame.ts';
import { discover, type Profile, warmUp } from './discover.ts';
import type { Point } from './points.ts';
import { Session } from './session.ts';
import { type TrialResult, tryPoint } from './trial.ts';

export interface CrashTestOptions {
  readonly application: Application;
  /** Only these actions are explored. Default: all. */
  readonly actions?: readonly string[];
  /** Chooses the points to try, in order. `notes` say what was seen but has no points. */
  choose(points: readonly Point[], notes: readonly string[]): readonly Point[];
  /** Called when a point begins, or with what the run is waiting for. */
  status(text: string, point?: Point): void;
  /** @param result `evidence` says what each injection was seen to hit */
  tried(point: Point, result: TrialResult & { readonly evidence: readonly string[] }, duration: Nanos): void;
}

/** The likeliest windows first. */
export const byLikelihood = (points: readonly Point[]): readonly Point[] =>
  points.filter(({ isRedundant }) => !isRedundant).sort((a, b) => a.rank - b.rank);

/** `sometimes` describes what a load must reach, and a crash test has no load. */
export const crashCheckers = (application: Application, others: readonly Checker[]): readonly Checker[] =>
  [...application.invariants.filter(({ sometimes }) => sometimes === undefined).map(checkerOf), ...others].map(
    (checker) => blaming(checker, application),
  );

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
    // One action may need the results of another.
    for (const action of application.actions.keys()) {
      status(`running \`${action}\` without faults`);
      if (!(await warmUp(session, action))) return stopped('without faults');
    }
    const profiles = new Map<string, Profile>();
    for (const action of actions) {
      status(`recording the calls of \`${action}\``);
      const found = await discover(session, action);
      if (found === undefined) return stopped('without faults');
      if (typeof found === 'string') doubts.push(found);
      else profiles.set(action, found);
    }
    const all = [...profiles.values()].flatMap(({ points }) => points);
    if (all.length === 0 && doubts.length === 0) return ['no action caused a call from one container to another'];
    const ignored = [...new Set([...profiles.values()].flatMap((profile) => profile.ignored))];
    const nodes = controls.cluster.nodes.map(serviceOf);
    const spared = all.filter(({ fault, caller }) => fault.startsWith('kill') && !nodes.includes(caller));
    const notes = [
      ...session.opaqueLinks.map((link) => `Not tried, because its calls look like its background traffic: ${link}`),
      ...ignored.map((call) => `Not tried, because most requests did not cause it: ${call}`),
      ...new Set(spared.map(({ caller }) => `Not killed, because it is not in \`nodes\`: ${caller}`)),
    ];
    const points = all.filter((point) => !spared.includes(point));

    let unfinishedAt: Nanos | undefined;
    for (const point of options.choose(points, notes)) {
      current = point;
      status('', point);
      const start = session.now();
      const result = await tryPoint(session, point, profiles.get(point.action) as Profile);
      const faults = controls.recorder.soFar().faults.filter((fault) => fault.options.point === point.id);
      const evidence = faults.flatMap(({ struck }) => struck.map(({ how }) => how));
      options.tried(point, { ...result, evidence }, session.now() - start);
      if (!result.holds) return stopped(`at the point ${point.id}`);
      if (result.doubt !== undefined) doubts.push(`${point.id}: ${result.doubt}`);
      if (result.isUnfinished === true) unfinishedAt = start;
    }
    current = undefined;
    return (await awaitLateEffects(session, unfinishedAt)) ? doubts : stopped('after the last point');
  };

/** Work that a fault left unfinished may be repeated after a long timeout. Resolves to whether the invariants still hold. */
async function awaitLateEffects(session: Session, unfinishedAt: Nanos | undefined): Promise<boolean> {
  const { invariants } = session.application;
  const awaited = invariants.filter(({ eventually }) => eventually !== undefined);
  const longest = Math.max(0, ...(awaited.length > 0 ? awaited : invariants).map(({ within }) => within));
  const end = Math.max(session.now() + seconds(2), unfinishedAt === undefined ? 0 : unfinishedAt + longest);
  while (session.now() < end) {
    const left = seconds(Math.ceil((end - session.now()) / seconds(1)));
    session.status(`watching for late effects (${formatDuration(left)} left)`);
    await session.controls.sleep(seconds(1));
    if (!(await session.settle())) return false;
  }
  return true;
}

function callsOf({ cluster, recorder }: Controls) {
  if (cluster.calls !== undefined) return cluster.calls;
  const reason = recorder.soFar().events.find(({ name }) => name === missingCallsNote)?.data;
  throw new HarnessError({
    code: 'missing',
    message: `The calls between the services cannot be intercepted here${typeof reason === 'string' ? `: ${reason}` : ''}.`,
    hint: 'Remove `recordCalls: false` if the service has it. Otherwise run `pitchpole doctor`.',
  });
}
