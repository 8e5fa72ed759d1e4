/** The course of both tests: watch the idle system, learn the flows, and try each point. Fresh names let it go on after a finding. */

import { isWrite } from '../../core/calls/effects.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import type { Driver } from '../../core/model/driver.ts';
import type { Json, NodeId } from '../../core/model/types.ts';
import { createDataMask } from '../../core/secrets/data.ts';
import type { PointSelection } from '../../core/test/points.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { Application } from '../actions/workload.ts';
import { observe } from '../changes/observer.ts';
import { refusalOf } from '../crash/discover.ts';
import { callsOf } from '../crash/explore.ts';
import { Session } from '../crash/session.ts';
import { toJson } from '../json.ts';
import type { Tracker } from '../points/kind.ts';
import { type Confirmer, createConfirmer, type Result } from './confirm.ts';
import { notes } from './finding.ts';
import { withCheckable } from './invariants.ts';
import { Lab, Refusal } from './lab.ts';
import { addNoise, type Learned, learnFlow, warmUp } from './learn.ts';
import { inOrder } from './order.ts';
import type { Point } from './point.ts';

/** @param isWanted whether the user's selection may have a point of this step whose ID ends like this */
export type FindPoints = (
  lab: Lab,
  steps: readonly Learned[],
  isWanted: (step: string, ending: string) => boolean,
) => Promise<readonly Point[]>;

export const firstStepsOf = ({ actions }: Application): readonly string[] =>
  [...actions].filter(([, { step }]) => step?.earlier.length === 0).map(([name]) => name);

export const explore =
  (findPoints: FindPoints, given: Application, selection: PointSelection, tracker: Tracker): Driver =>
  async (controls) => {
    const skipped = new Set<string>();
    const application = withCheckable(given, skipped);
    const run: Run = {
      selection,
      tracker,
      skipped,
      steps: [],
      results: [],
      doubts: [],
      confirmer: createConfirmer(),
      current: undefined,
    };
    const session = new Session(controls, callsOf(controls), application, (text) => tracker.status(text, run.current));
    session.status('watching the idle system');
    if (!(await session.observeIdle())) return ['the invariants did not hold before the first request'];
    session.status('running the flows without faults');
    const pause = await warmUp(session, firstStepsOf(application));
    const connection = controls.connect();
    const secrets = { mask: controls.mask, learn: (value: string) => connection.stack?.learnSecret(value) };
    const hasName = (text: string): boolean =>
      firstStepsOf(application).some((step) => text.includes(session.prefixOf(step)));
    const lab = new Lab(session, await observe(connection, createDataMask(secrets, hasName)));
    try {
      await session.wait(pause, 'changes that need no request');
      addNoise(lab, await lab.drain());
      const points: Point[] = [];
      for (const first of firstStepsOf(application)) {
        const { steps, doubt } = await learnFlow(lab, first, pause);
        run.steps.push(...steps);
        run.doubts.push(...(doubt === undefined ? [] : [doubt]), ...steps.flatMap((step) => whyUnlearned(step) ?? []));
        points.push(
          ...(await findPoints(
            lab,
            steps.filter((step) => whyUnlearned(step) === undefined),
            wantedBy(selection),
          )),
        );
      }
      if (run.steps.length === 0 && run.doubts.length === 0) run.doubts.push('no flow has a step that writes');
      await tryAll(lab, run, points);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      run.doubts.push(`${error.message}: use inputs that do not run out, or look for a lock that was left behind`);
    } finally {
      count(lab, run);
      lab.observer.close();
    }
    return run.doubts.map((doubt) => controls.mask(doubt).replace(/\s+/g, ' '));
  };

interface Run {
  readonly selection: PointSelection;
  readonly tracker: Tracker;
  /** The invariants that are not checked. */
  readonly skipped: ReadonlySet<string>;
  readonly steps: Learned[];
  readonly results: (Result & { readonly point: string })[];
  readonly doubts: string[];
  readonly confirmer: Confirmer;
  current: Point | undefined;
}

const wantedBy =
  ({ named = [], actions }: PointSelection) =>
  (step: string, ending: string): boolean =>
    actions?.includes(step) !== false &&
    (named.length === 0 || named.some((id) => id.startsWith(`${step}/`) && id.endsWith(ending)));

function whyUnlearned({ step, calls, tables, operation: { completion } }: Learned): string | undefined {
  const writes = completion.notes?.writes;
  if (writes !== undefined)
    return `\`${step}\` sends ${writes} requests that may write, so it cannot be atomic: make each a step`;
  if (!calls.some(isWrite)) return `\`${step}\` makes no call that writes: if it changes nothing, add it with \`read\``;
  if (tables.size === 0)
    return `the effect of \`${step}\` could not be learned: it changed no row, no Redis key without an expiry, and sent nothing to a stub. Test it with an invariant`;
  return undefined;
}

async function tryAll(lab: Lab, run: Run, all: readonly Point[]): Promise<void> {
  const { session } = lab;
  const { recorder, clientNodes, mask } = session.controls;
  const {
    tracker,
    selection: { named = [] },
  } = run;
  const note = (name: string, data: Json): void =>
    recorder.event({ at: session.now(), node: clientNodes[0] as NodeId, kind: 'note', name, data });
  const wanted = named.length === 0 ? inOrder(all) : named.map((id) => pointNamed(id, all));
  const found = new Set<string | undefined>();
  if (!(await session.settle())) return void run.doubts.push('the invariants did not hold without faults');
  for (const point of tracker.choose(wanted, all)) {
    run.current = point;
    session.status('');
    const start = session.now();
    const result = await run.confirmer.tryPoint(point, () => session.status('confirming a difference'));
    run.results.push({ ...result, point: point.id });
    if (result.kind === 'doubt') run.doubts.push(`${point.id}: ${result.because}`);
    if (result.kind === 'harm' && !found.has(result.anomaly.id)) note(notes.finding, toJson(result.anomaly));
    if (result.kind === 'harm') found.add(result.anomaly.id);
    const holds = await session.settle();
    const ending =
      result.kind === 'harm'
        ? { failure: `the finding ${result.anomaly.id}` }
        : result.kind === 'doubt' && { doubt: mask(result.because) };
    tracker.tried(point, { holds, evidence: result.evidence.map(mask), ...ending }, session.now() - start);
    if (!holds) return void run.doubts.push(`the invariants did not hold at the point ${point.id}`);
  }
  note(notes.compared, { points: run.results.length });
}

function pointNamed(id: string, points: readonly Point[]): Point {
  const found = points.find((point) => point.id === id);
  if (found !== undefined) return found;
  throw new HarnessError({
    code: 'no-match',
    message: `There is no point \`${id}\`.`,
    hint: 'If the application has changed, run the test without --point. --list shows all points.',
  });
}

/** Tells the tracker what was observed, what was not, and the suspicions. */
function count({ observer, noise, session }: Lab, { tracker, steps, results, skipped, confirmer }: Run): void {
  const suspicions = [
    ...new Map(
      results.flatMap((result) => (result.kind === 'suspicion' ? [[result.id, result] as const] : [])).toReversed(),
    ).values(),
  ]
    .filter(({ id }) => !results.some((other) => other.kind === 'harm' && other.anomaly.id === id))
    .map(({ id, point, because }) => ({ id, point, because: session.controls.mask(because) }));
  const calls = steps.flatMap((step) => step.calls);
  // What a service does with a request shows in the stores behind it, and a message shows in the work that it causes.
  const relays = new Set(calls.flatMap(({ from, to, isPoll }) => (isPoll ? [from, to] : [from])).map(serviceOf));
  const written = calls.filter(isWrite).map(({ to, isToStub }) => (isToStub ? to : serviceOf(to)));
  const others = [...new Set(written)].filter((service) => !observer.observed.has(service) && !relays.has(service));
  const gaps = [
    ...observer.gaps(),
    ...others.filter((service) => !observer.gaps().some((gap) => gap.startsWith(`${service} (`))),
  ];
  const errors = results.filter((result) => result.kind === 'same' && result.hasError).length;
  const refusals = new Map(
    results.flatMap((result) =>
      result.kind === 'same' && result.refused ? [[result.refused.action, result.refused] as const] : [],
    ),
  );
  const listed = (text: string, items: Iterable<string>): string[] =>
    [...items].length === 0 ? [] : [`${text}: ${[...items].join(', ')}`];
  const tables = [...noise].filter(
    (name) => ![...noise].some((other) => other !== name && name.startsWith(`${other}.`)),
  );
  tracker.counted({
    partial: gaps.length > 0 || suspicions.length > 0 || confirmer.unsteady().length > 0,
    account: observer.account,
    notes: [
      ...suspicions.map(({ point, because }) => `Suspicion: ${because} Point ${point}`),
      ...listed('Not observed', gaps.map(session.controls.mask)),
      ...listed(
        'Not compared, because the same requests do not always change them in the same way',
        confirmer.unsteady(),
      ),
      ...listed('Not compared, because they change without a step', tables),
      ...listed('Not checked here, because these tests repeat and reorder requests', skipped),
      ...[...refusals].map(
        ([step, operation]) =>
          `\`${step}\` was refused without harm, although no serial run refuses it: ${session.controls.mask(refusalOf(operation)).replace(/\s+/g, ' ')}`,
      ),
      ...(errors === 0
        ? []
        : [
            `At ${errors} ${errors === 1 ? 'point' : 'points'}, a request got a server error or no answer, without harm`,
          ]),
    ],
    details: { suspicions, unobserved: gaps.map(session.controls.mask) },
  });
}
