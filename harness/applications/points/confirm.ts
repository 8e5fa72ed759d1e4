/**
 * Decides what a point of a flow showed. A finding is a difference that recurs, and that a client or provider can see:
 *
 *     one after the other:  add, add   →  1 basket
 *     overlapping:          add | add  →  2 baskets, in each of three tries
 *
 * Each of the `probes` looks for a harmless cause of the difference. If none finds one, `conclude` names the finding.
 */

import type { Operation } from '../../core/model/types.ts';
import { answerOf, isError } from '../../service/actions/answers.ts';
import { serverError } from './check/answers.ts';
import { type Assessment, baselinesFor, hasSameAnswers, serialOrdersOf } from './check/assess.ts';
import { keyOf } from './check/facts.ts';
import { type Difference, isVisible, valuesIn } from './check/rules.ts';
import { execute } from './execute/schedule.ts';
import type { Baselines } from './learn/baselines.ts';
import { type Baseline, type Execution, type FlowPoint, injectionOf, isRace } from './model.ts';
import type { NoFinding, Result } from './report/account.ts';
import { diagnose } from './report/diagnosis.ts';
import { anomalyOf, sentenceOf } from './report/finding.ts';
import { executePoint, isUsual, tryOnce, type Watcher } from './try.ts';

/** How often the nearest baseline runs again before a finding is reported. */
const moreRuns = 4;
/** How often each serial order must have run without a wrong answer. */
const serialRuns = 3;

/** What is known about a difference while it is being confirmed. */
interface Candidate {
  readonly baselines: Baselines;
  readonly point: FlowPoint;
  readonly first: Assessment;
  readonly watch: Watcher;
  /** The tries that showed it. */
  readonly tries: Execution[];
  last: Assessment;
  /** Whether every try got the same wrong answer, such as a server error. */
  hasWrongAnswer: boolean;
}

/** Resolves to a result if the difference is no finding, and to undefined if the next probe is needed. */
type Probe = (candidate: Candidate) => Promise<Result | undefined>;

const probes: readonly Probe[] = [repeat, waitForRepair, widenBaselines, repeatFromCleanStart];

export type Confirmer = (point: FlowPoint, first: Assessment, watch: Watcher) => Promise<Result>;

/** Points that differ in the same way share one confirmation. */
export function createConfirmer(baselines: Baselines): Confirmer {
  const known = new Map<string, Result>();
  return async (point, first, watch) => {
    const { kind, tried, differences } = first;
    if (isUsual(first)) return sameAsUsual(baselines, point, tried);
    const { id } = diagnose(point, first);
    const signature = JSON.stringify([id, point.action, point.fault, tried.accepted, differences.map(keyOf).sort()]);
    const shared = known.get(signature) ?? (kind === 'visible' || kind === 'same' ? known.get(id) : undefined);
    const result = shared ?? (await confirm(baselines, point, first, watch, known));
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
  // A wrong answer has been ruled out, unless the confirmation was cut short.
  const wrongAnswer = reason === 'unconfirmed' ? assessment.wrongAnswer : undefined;
  const ofData = { ...assessment, wrongAnswer, staleFor: undefined };
  return { kind: 'suspicion', id: diagnose(point, ofData).id, sentence: sentenceOf(point, ofData), reason };
}

export function unconfirmed(point: FlowPoint, seen: Assessment, cause: string): Result & { kind: 'inconclusive' } {
  const sentence = sentenceOf(point, { ...seen, staleFor: undefined });
  return { kind: 'inconclusive', because: `${sentence} That could not be confirmed, because ${cause}` };
}

/** @param known the results so far, also by the IDs of findings */
async function confirm(
  baselines: Baselines,
  point: FlowPoint,
  first: Assessment,
  watch: Watcher,
  known: ReadonlyMap<string, Result>,
): Promise<Result> {
  baselines.flows.executor.progress(['step', 'confirming a difference']);
  const hasWrongAnswer = first.wrongAnswer !== undefined;
  const candidate: Candidate = { baselines, point, first, watch, tries: [first.tried], last: first, hasWrongAnswer };
  for (const probe of probes) {
    const result = await probe(candidate);
    if (result !== undefined) return result;
    // A difference that has recurred needs no second restart to be added to a finding.
    const finding = known.get(diagnose(point, candidate.last).id);
    if (finding !== undefined) return finding;
  }
  return conclude(candidate);
}

/** The difference may have been chance, or a time. */
async function repeat(candidate: Candidate): Promise<Result | undefined> {
  const { baselines, point, first, watch } = candidate;
  const again = await tryOnce(baselines, point, {
    watch,
    earlier: first.tried,
    isThorough: needsLaterSteps(candidate),
  });
  if (typeof again === 'string') return unconfirmed(point, candidate.last, again);
  return addTry(candidate, await baselines.withoutTimes(point, again), 'once');
}

/** A job or an expiring cache may repair the difference. If there is none to wait for, this is a plain third try. */
async function waitForRepair(candidate: Candidate): Promise<Result | undefined> {
  const { baselines, point, first, watch } = candidate;
  const isPatient = mayBeRepaired(candidate);
  // After a rewind, the try from a clean start is the third one.
  if (first.tried.isRewound && !isPatient) return undefined;
  const again = await tryOnce(baselines, point, {
    watch,
    earlier: first.tried,
    isThorough: needsLaterSteps(candidate),
    isPatient,
  });
  if (typeof again === 'string') return unconfirmed(point, candidate.last, again);
  return addTry(candidate, again, isPatient ? 'repaired' : 'once');
}

/** A random value, such as the group in an A/B test, may have been the same in a few runs of the baselines by chance. */
async function widenBaselines(candidate: Candidate): Promise<undefined> {
  const { baselines, point, last } = candidate;
  if (last.kind !== 'same') await baselines.run(last.baseline, last.runs.length + moreRuns);
  if (last.kind !== 'visible') {
    for (const order of serialOrdersOf(point)) await baselines.run(order, serialRuns);
  }
  candidate.last = await baselines.assess(point, last.tried);
}

/** The rewind may be the cause, because no proof of it shows that every cache is clean. */
async function repeatFromCleanStart(candidate: Candidate): Promise<Result | undefined> {
  const { baselines, point, last, tries } = candidate;
  if (!last.tried.isRewound || isUsual(last)) return undefined;
  const isThorough = needsLaterSteps(candidate);
  const clean = await executePoint(baselines.flows, point, { isThorough, isClean: true }, last.tried);
  if (typeof clean === 'string') return unconfirmed(point, last, `after a clean start, ${clean}`);
  const lacksError = hasServerError(last) && serverError(clean, []) === undefined;
  if (!hasSameAnswers(clean, tries) || lacksError) return dismiss(candidate, last, 'once');
  tries.push(clean);
  return undefined;
}

/** Only a steady difference counts: one that does not vary in the baseline, and that had one value in all tries. */
async function conclude(candidate: Candidate): Promise<Result> {
  const { baselines, last, tries } = candidate;
  const steady = last.differences
    .filter((difference) => baselines.countVarying(difference, last.baseline) < 2)
    .filter((difference) => new Set(valuesIn(tries, difference)).size === 1);
  if (last.kind === 'visible' && steady.some(isVisible)) return concludeFromData(candidate, steady);
  return concludeFromAnswer(candidate, steady);
}

function concludeFromData({ baselines, point, last }: Candidate, differences: readonly Difference[]): Result {
  const anomaly = anomalyOf(point, { ...last, differences });
  if (differences.filter(isVisible).every(({ subject }) => baselines.flows.observer.mayOnlyRead(subject))) {
    const because = `${anomaly.because} The route answers like a lookup, so this proves nothing until its \`effects\` entry is \`'none'\` or \`'lasting'\``;
    return { kind: 'inconclusive', because };
  }
  return { kind: 'finding', id: anomaly.id as string, anomaly };
}

async function concludeFromAnswer(candidate: Candidate, differences: readonly Difference[]): Promise<Result> {
  const { baselines, point, last } = candidate;
  if (!candidate.hasWrongAnswer || last.wrongAnswer === undefined) return dismiss(candidate, last, 'once');
  // A server error is wrong whatever the data is. Another answer is wrong only in view of the data.
  const isDataUnsteady = last.differences.length > 0 && differences.length === 0;
  if (isDataUnsteady && !hasServerError(last)) return dismiss(candidate, last, 'once');
  if (await failsWhenSlow(baselines, point, last)) return dismiss(candidate, last, 'once');
  const anomaly = anomalyOf(point, { ...last, kind: last.kind === 'same' ? 'same' : 'answers', differences });
  return { kind: 'finding', id: anomaly.id as string, anomaly };
}

/**
 * Keeps a try in which a client still sees something wrong, and otherwise resolves to the result.
 * @param ifGone what it means if the try shows no difference at all
 */
async function addTry(
  candidate: Candidate,
  next: Assessment,
  ifGone: 'once' | 'repaired',
): Promise<Result | undefined> {
  const { baselines, point, first, last } = candidate;
  if (next.wrongAnswer?.name !== first.wrongAnswer?.name) candidate.hasWrongAnswer = false;
  if (next.kind === 'visible' || candidate.hasWrongAnswer) {
    candidate.tries.push(next.tried);
    candidate.last = next;
    return undefined;
  }
  if (next.kind !== 'same') return suspicionOf(point, next, next.kind);
  if (ifGone === 'repaired' && first.staleFor !== undefined) return { kind: 'expired', staleFor: first.staleFor };
  // The baselines have more runs by now, which may explain the earlier try, unless it was made without its reads.
  const earlier = last.baseline.schedule.isUnread ? last : await baselines.assess(point, last.tried);
  return dismiss(candidate, earlier, ifGone);
}

function dismiss({ baselines, point, first }: Candidate, assessment: Assessment, reason: NoFinding): Result {
  if (assessment.kind === 'same') return sameAsUsual(baselines, point, first.tried);
  return suspicionOf(point, assessment, reason);
}

/** The later steps may bring a hidden difference to light, or show that a retry has not repaired it. */
const needsLaterSteps = ({ point, first }: Candidate): boolean =>
  !isRace(point) || !['visible', 'same'].includes(first.kind);

function mayBeRepaired({ baselines, point, first }: Candidate): boolean {
  if (!isRace(point)) return first.tried.injected !== undefined;
  const hasDelayedWork = point.schedule.requests.some(({ step }) => baselines.flows.tails.has(step));
  return hasDelayedWork || first.staleFor !== undefined;
}

const hasServerError = ({ wrongAnswer }: Assessment): boolean => wrongAnswer?.name === 'server-error';

/** Whether the hold alone causes the server error, as it does if a call has a short timeout. */
async function failsWhenSlow(
  { flows }: Baselines,
  point: FlowPoint,
  { tried: { injected }, wrongAnswer }: Assessment,
): Promise<boolean> {
  if (wrongAnswer?.name !== 'server-error' || injected === undefined) return false;
  const injection = injectionOf(point);
  function startsWithHeldRequest(order: Baseline): boolean {
    const [move] = order.schedule.moves;
    return move?.do === 'send' && move.request === injection?.request;
  }
  const { schedule } = serialOrdersOf(point).find(startsWithHeldRequest) as Baseline;
  const slow = { ...injection, by: injected.healedAt - injected.call.sentAt };
  return serverError(await execute(flows, { ...schedule, slow }), []) !== undefined;
}
