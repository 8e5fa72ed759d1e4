/** Decides what a point of a flow showed. A finding is a difference that recurs, and that a client or provider can see. */

import type { Operation } from '../core/model/types.ts';
import { answerOf, isError } from '../service/actions/answers.ts';
import { serverError } from './check/answers.ts';
import { type Assessment, baselinesFor, hasSameAnswers, serialOrdersOf } from './check/assess.ts';
import { keyOf } from './check/facts.ts';
import { isVisible, valuesIn } from './check/rules.ts';
import { execute } from './execute/schedule.ts';
import type { Baselines } from './learn/baselines.ts';
import { type Baseline, type Execution, type FlowPoint, injectionOf, isRace } from './model.ts';
import type { NoFinding, Result } from './report/account.ts';
import { diagnose } from './report/diagnosis.ts';
import { anomalyOf, sentenceOf } from './report/finding.ts';

/** How often a request may pass the trap before its point is given up. */
const maxMisses = 3;
export const notInjected = `the fault was not injected: ${maxMisses} requests did not make this call`;
/** How often the nearest baseline runs again before a finding is reported. */
const moreRuns = 4;
/** How often each serial order must have run without a wrong answer. */
const serialRuns = 3;

/** Executes the point's schedule, and compares it with the baselines. Resolves to the reason if that proves nothing. */
export async function tryOnce(
  baselines: Baselines,
  point: FlowPoint,
  { isThorough = false, isPatient = false } = {},
): Promise<Assessment | string> {
  const isRepaired = (soFar: Execution): boolean =>
    baselinesFor(point, soFar)
      .map((baseline) => baselines.compare(soFar, baseline))
      .some(({ runs, differences }) => runs.length > 0 && differences.length === 0);
  for (let misses = 0; misses < maxMisses; misses++) {
    const tried = await execute(baselines.flows, point.schedule, {
      point,
      isThorough,
      ...(isPatient && { isRepaired }),
    });
    if (tried.snapshots.length > 0) return tried.injected?.inconclusive ?? baselines.assess(point, tried);
  }
  return notInjected;
}

/** Tries the point without its reads, if they could show nothing more. They are sent only if the rows differ. */
export async function tryFirst(
  baselines: Baselines,
  point: FlowPoint,
): Promise<{ readonly point: FlowPoint; readonly first: Assessment | string }> {
  const quick = await baselines.quickest(point);
  // A second kill would cost more than the reads.
  if (quick === point || injectionOf(point)?.site.fault === 'kill-after')
    return { point, first: await tryOnce(baselines, point) };
  const others: Baseline[] = [];
  for (const baseline of point.baselines) others.push(await baselines.quickest(baseline));
  const unread = { ...quick, baselines: others };
  const first = await tryOnce(baselines, unread);
  if (typeof first === 'string' || first.kind === 'same') return { point: unread, first };
  const second = await tryOnce(baselines, point);
  // A difference that comes and goes is still a suspicion.
  return { point, first: typeof second !== 'string' && isUsual(second) ? first : second };
}

export const isUsual = ({ kind, wrongAnswer }: Assessment): boolean => kind === 'same' && wrongAnswer === undefined;

/** Points that differ in the same way share one confirmation. */
export function createConfirmer(baselines: Baselines): (point: FlowPoint, first: Assessment) => Promise<Result> {
  const known = new Map<string, Result>();
  return async (point, first) => {
    const { kind, tried, differences } = first;
    if (isUsual(first)) return sameAsUsual(baselines, point, tried);
    const { id } = diagnose(point, first);
    const signature = JSON.stringify([id, point.action, point.fault, tried.accepted, differences.map(keyOf).sort()]);
    const shared = known.get(signature) ?? (kind === 'visible' || kind === 'same' ? known.get(id) : undefined);
    const result = shared ?? (await confirm(baselines, point, first));
    if (result.kind === 'finding') known.set(result.id, result).set(signature, result);
    if (result.kind === 'expired') known.set(signature, result);
    // What did not recur says nothing about the next point.
    if (result.kind === 'suspicion' && result.reason !== 'once') known.set(signature, result);
    return result;
  };
}

function sameAsUsual(baselines: Baselines, point: FlowPoint, tried: Execution): Result {
  const runs = baselinesFor(point, tried).flatMap(baselines.runsOf);
  const usual = runs.flatMap(refusalsIn);
  const newRefusal = refusalsIn(tried).find(({ action }) => !usual.some((other) => other.action === action));
  const failsSerially = isRace(point) && runs.some(({ operations }) => operations.some(isError));
  return { kind: 'same', hasError: tried.operations.some(isError) && !failsSerially, newRefusal };
}

const refusalsIn = ({ operations }: Execution): readonly Operation[] =>
  operations.filter(({ completion }) => answerOf(completion) === 'refused');

export function suspicionOf(point: FlowPoint, assessment: Assessment, reason: NoFinding): Result {
  const ofData = { ...assessment, wrongAnswer: undefined, staleFor: undefined };
  return { kind: 'suspicion', id: diagnose(point, ofData).id, sentence: sentenceOf(point, ofData), reason };
}

/** Each try is assessed anew at the end, when the baselines have more runs and so show more of what varies. */
async function confirm(baselines: Baselines, point: FlowPoint, first: Assessment): Promise<Result> {
  const { executor, tails, observer } = baselines.flows;
  executor.progress(['step', 'confirming a difference']);
  function suspicion(assessment: Assessment, reason: NoFinding): Result {
    if (assessment.kind === 'same') return sameAsUsual(baselines, point, first.tried);
    return suspicionOf(point, assessment, reason);
  }
  // The later steps may bring a hidden difference to light, or show that a retry has not repaired it.
  const isThorough = !isRace(point) || !['visible', 'same'].includes(first.kind);
  const mayRepair = isRace(point)
    ? first.staleFor !== undefined || point.schedule.requests.some(({ step }) => tails.has(step))
    : first.tried.injected !== undefined;
  const tries = [first.tried];
  let last = first;
  let hasWrongAnswer = first.wrongAnswer !== undefined;
  // After a rewind, the try from a clean start is the third one.
  const patiences = first.tried.isRewound && !mayRepair ? [false] : [false, mayRepair];
  for (const isPatient of patiences) {
    const again = await tryOnce(baselines, point, { isThorough, isPatient });
    if (typeof again === 'string') return { kind: 'inconclusive', because: again };
    const next = tries.length === 1 ? await baselines.withoutTimes(point, again) : again;
    hasWrongAnswer &&= next.wrongAnswer?.name === first.wrongAnswer?.name;
    if (next.kind === 'same' && !hasWrongAnswer) {
      if (isPatient && first.staleFor !== undefined) return { kind: 'expired', staleFor: first.staleFor };
      const isUnread = last.baseline.schedule.isUnread === true;
      return suspicion(isUnread ? last : await baselines.assess(point, last.tried), isPatient ? 'repaired' : 'once');
    }
    if (next.kind !== 'visible' && next.kind !== 'same' && !hasWrongAnswer) return suspicion(next, next.kind);
    tries.push(next.tried);
    last = next;
  }
  // A random value, such as the group in an A/B test, may have been the same in a few runs by chance.
  if (last.kind !== 'same') await baselines.run(last.baseline, last.runs.length + moreRuns);
  if (last.kind !== 'visible') for (const order of serialOrdersOf(point)) await baselines.run(order, serialRuns);
  last = await baselines.assess(point, last.tried);
  // No proof of a rewind shows that every cache is clean.
  if (last.tried.isRewound && !isUsual(last)) {
    const clean = await execute(baselines.flows, point.schedule, { point, isThorough, isClean: true });
    const lacksError = last.wrongAnswer?.name === 'server-error' && serverError(clean, []) === undefined;
    if (clean.snapshots.length === 0 || !hasSameAnswers(clean, tries) || lacksError) return suspicion(last, 'once');
    tries.push(clean);
  }
  const differences = last.differences.filter(
    (difference) =>
      baselines.countVarying(difference, last.baseline) < 2 && new Set(valuesIn(tries, difference)).size === 1,
  );
  if (last.kind !== 'visible' || !differences.some(isVisible)) {
    const isSteady =
      differences.length > 0 || last.differences.length === 0 || last.wrongAnswer?.name === 'server-error';
    if (!hasWrongAnswer || !last.wrongAnswer || !isSteady || (await failsWhenSlow(baselines, point, last)))
      return suspicion(last, 'once');
    const anomaly = anomalyOf(point, { ...last, kind: last.kind === 'same' ? 'same' : 'answers', differences });
    return { kind: 'finding', id: anomaly.id as string, anomaly };
  }
  const anomaly = anomalyOf(point, { ...last, differences });
  if (differences.filter(isVisible).every(({ subject }) => observer.mayOnlyRead(subject))) {
    const because = `${anomaly.because} The route answers like a lookup, so this proves nothing until its \`effects\` entry is \`'none'\` or \`'lasting'\``;
    return { kind: 'inconclusive', because };
  }
  return { kind: 'finding', id: anomaly.id as string, anomaly };
}

/** Whether the hold alone causes the server error, as it does if a call has a short timeout. */
async function failsWhenSlow(
  { flows }: Baselines,
  point: FlowPoint,
  { tried: { injected }, wrongAnswer }: Assessment,
): Promise<boolean> {
  if (wrongAnswer?.name !== 'server-error' || injected === undefined) return false;
  const injection = injectionOf(point);
  const { schedule } = serialOrdersOf(point).find(
    ({
      schedule: {
        moves: [move],
      },
    }) => move?.do === 'send' && move.request === injection?.request,
  ) as Baseline;
  const slow = { ...injection, by: injected.healedAt - injected.call.sentAt };
  return serverError(await execute(flows, { ...schedule, slow }), []) !== undefined;
}
