/** Checks each action by itself: it must work without faults, and go on working. Invariants hold trivially if it does not. */
import { deathsOf, isRestarted, lastChangeOf } from '../../core/measure/deaths.ts';
import { formatCount, formatDuration } from '../../core/measure/format.ts';
import { recoveryAnomalies } from '../../core/measure/no-recovery.ts';
import { isOverload } from '../../core/measure/outages.ts';
import { firstFaultAt, injectedFaults, lastHealAt } from '../../core/measure/phases.ts';
import { commonestError } from '../../core/measure/serving.ts';
import { seconds } from '../../core/model/define.ts';
import { stepInputOf } from '../../core/model/flow-step.ts';
import type { History, Nanos, Observation, Operation } from '../../core/model/types.ts';
import { type Anomaly, type Checker, invalid, measured, unknown, valid } from '../../core/model/verdict.ts';
import { preview } from '../mistakes.ts';
import { type Answer, answerOf, statusOf } from './answers.ts';
import type { Application } from './workload.ts';

type Attempt = Operation & { readonly answer: Answer };

interface Subject {
  readonly name: string;
  readonly history: History;
  readonly acceptedStatuses: readonly number[];
  readonly attempts: readonly Attempt[];
  /** The attempts that ended before the first fault. */
  readonly baseline: readonly Attempt[];
}

/** Returns a violation, or the reason why the run is inconclusive. */
type Rule = (subject: Subject) => Anomaly | string | undefined;

/** Fewer failures in a row may just be the requests that were in flight together. */
const minStreak = 5;
/** A shorter outage may be a stall of the host. If it lasts to the end of the load, the recovery check decides. */
const minOutage = seconds(5);
/** Refusals in a row count only if the earlier answers make them less likely than this. */
const significance = 1e-4;

const labels: Readonly<Record<Answer, string>> = {
  accepted: 'accepted',
  refused: 'refused',
  denied: 'denied or not found',
  error: 'got 5xx',
  exception: 'threw',
  unknown: 'unanswered',
};

export const actionsChecker = (application: Application, rules: readonly Rule[] = underLoad): Checker => ({
  name: 'actions',
  check(history) {
    const subjects = [...application.actions.keys()].map((name) => subjectOf(name, application, history));
    const details = Object.fromEntries(subjects.map(({ name, attempts }) => [name, countsOf(attempts)]));
    const problems = subjects.map((subject) => rules.flatMap((rule) => rule(subject) ?? []));
    const anomalies = problems.flatMap((found) => found.find((problem) => typeof problem !== 'string') ?? []);
    if (anomalies[0] !== undefined) return invalid('actions', anomalies, anomalies[0].because, details);
    const [doubt] = problems.flat();
    if (typeof doubt === 'string') return unknown('actions', doubt, details);
    const summaries = Object.entries(details).map(([name, counts]) => {
      const parts = Object.entries(counts).filter(([, count]) => count > 0);
      return `\`${name}\`: ${parts.map(([answer, count]) => `${formatCount(count)} ${labels[answer as Answer]}`).join(', ')}.`;
    });
    return measured(valid('actions', summaries.join(' '), details));
  },
});

/** For a run that sends its requests one at a time, so that rates and outages mean nothing. */
export const assertionsChecker = (application: Application): Checker =>
  actionsChecker(application, [failedAssertion, neverAccepted, threwWithoutFault]);

function subjectOf(name: string, { acceptedStatuses: all }: Application, history: History): Subject {
  const acceptedStatuses = all?.[name] ?? [];
  const faultAt = firstFaultAt(history);
  const attempts = history.operations
    .filter(({ action }) => action === name)
    .map((operation) => ({ ...operation, answer: answerOf(operation.completion, acceptedStatuses) }));
  const baseline = attempts.filter(({ phase, returnedAt = faultAt }) => phase !== 'final' && returnedAt < faultAt);
  return { name, history, acceptedStatuses, attempts, baseline };
}

const countsOf = (attempts: readonly Attempt[]): Readonly<Record<string, number>> =>
  Object.fromEntries(
    Object.keys(labels).map((kind) => [kind, attempts.filter(({ answer }) => answer === kind).length]),
  );

const isAccepted = ({ answer }: Attempt): boolean => answer === 'accepted';
const isFailure = ({ answer }: Attempt): boolean => ['error', 'exception', 'unknown'].includes(answer);
const startOf = (attempts: readonly Attempt[]): Nanos => attempts[0]?.calledAt ?? 0;
const endOf = (attempts: readonly Attempt[]): Nanos => attempts.at(-1)?.returnedAt ?? attempts.at(-1)?.calledAt ?? 0;

const anomalyOf = (name: string, proof: readonly Attempt[], because: string): Anomaly => ({
  name,
  because,
  operations: proof.slice(0, 10).map(({ index }) => index),
  at: endOf(proof.slice(0, 1)),
});

function reasonOf({ completion }: Attempt): string {
  if (completion.type === 'ok') return `HTTP 404 for ${completion.notes?.notFound?.join(', ')}`;
  return completion.output === undefined ? completion.error : preview(completion.output);
}

const requestName = (attempt: Attempt): string =>
  `${attempt.key}${stepInputOf(attempt) ? ` in \`${attempt.action}\`` : ''}`;

const howToAccept = (name: string, { completion }: Attempt): string =>
  `\`accept: { statuses: { ${/^\w+$/.test(name) ? name : `'${name}'`}: [${statusOf(completion)}] } }\``;

/** Whether these attempts are more than a slow start or a single incident. */
const isSteady = (some: readonly Attempt[], baseline: readonly Attempt[]): boolean =>
  some.length >= 3 && startOf(some.slice(-1)) >= Math.max(startOf(some) + seconds(1), endOf(baseline) / 2);

const failedAssertion: Rule = ({ attempts }) => {
  const failed = attempts.filter(({ completion }) => completion.notes?.thrown === 'assertion');
  const [first] = failed;
  if (first === undefined) return undefined;
  const count = `${formatCount(failed.length)} of ${formatCount(attempts.length)} attempts failed an assertion`;
  return anomalyOf(
    'assertion-failed',
    [first],
    `Assertion failed for ${requestName(first)}: ${reasonOf(first)}. ${count}.`,
  );
};

const stoppedWithoutFault: Rule = ({ name, baseline }) => {
  const streaks: Attempt[][] = [];
  for (const attempt of baseline) {
    if (isFailure(attempt)) streaks.at(-1)?.push(attempt);
    else streaks.push([]);
  }
  const outage = streaks.find((streak) => streak.length >= minStreak && endOf(streak) - startOf(streak) >= minOutage);
  if (outage === undefined) return undefined;
  if (isOverload({ operations: outage, from: startOf(outage) }, baseline)) {
    return `the latency of \`${name}\` grew until its requests timed out, before any fault: lower --rate or --concurrency`;
  }
  const when = `from ${formatDuration(startOf(outage))} to ${formatDuration(endOf(outage))}`;
  const facts = `All ${formatCount(outage.length)} attempts ${when} failed (${commonestError(outage)})`;
  return anomalyOf('unavailable', outage, `Unavailable: \`${name}\` stopped working without any fault. ${facts}.`);
};

/** Covers the runs that end without the recovery check: the wait after a fault ran out, or a node is down for good. */
const stoppedAfterFault: Rule = ({ name, history, attempts }) => {
  const limit = history.header.load?.recoverWithin;
  const healAt = lastHealAt(history);
  if (!limit || healAt === 0 || recoveryAnomalies(history).length > 0 || !attempts.some(isAccepted)) return undefined;
  const outage = attempts.slice(attempts.findLastIndex((attempt) => !isFailure(attempt)) + 1);
  const waited = endOf(outage) - Math.max(healAt, startOf(outage));
  const exit = deathsOf(history).find(
    ({ event }) => !isRestarted(event) && lastChangeOf(history, event.node) === event,
  );
  if (outage.length < minStreak || exit?.of === 'fault' || exit?.of === 'unclear') return undefined;
  // The last attempt begins a little before the limit.
  if (waited <= (exit === undefined ? 0.95 * limit : 0)) return undefined;
  const slow = exit === undefined ? readyAfter(history, healAt + limit) : undefined;
  if (slow !== undefined && endOf(outage) - slow.at < limit / 2) {
    const delay = `${slow.node} was ready only ${formatDuration(slow.at - healAt)} after the last heal (limit: ${formatDuration(limit)})`;
    return `${delay}, too late to see whether \`${name}\` recovers: increase \`recoverWithin\`, or use a less busy machine`;
  }
  const cause = exit
    ? `${exit.event.node} exited and has no restart policy (${exit.event.name ?? 'no output'})`
    : `All attempts failed for ${formatDuration(waited)} after the last heal (limit: ${formatDuration(limit)}, \`recoverWithin\`)`;
  return anomalyOf(
    'no-recovery',
    outage,
    `No recovery: \`${name}\` no longer succeeds (${commonestError(outage)}). ${cause}.`,
  );
};

/** The first response of a restarted node that came only after `deadline`. Such a node is slow, not broken. */
const readyAfter = ({ events, observations }: History, deadline: Nanos): Observation | undefined =>
  events
    .filter(
      (event) => event.kind === 'started' && event.at < deadline && lastChangeOf({ events }, event.node) === event,
    )
    .flatMap((start) => observations.find(({ node, at }) => node === start.node && at > start.at) ?? [])
    .find(({ at }) => at > deadline);

const steadyErrors: Rule = ({ name, attempts, baseline, acceptedStatuses }) => {
  const warm = baseline.filter(({ index }) => index > (attempts.find(isAccepted)?.index ?? -1));
  const errors = warm.filter(
    ({ answer, completion }) => answer === 'error' && !acceptedStatuses.includes(statusOf(completion)),
  );
  const share = (some: readonly Attempt[]): string =>
    `${formatCount(some.length)} of ${formatCount(baseline.length)} attempts of \`${name}\` failed without any fault (${commonestError(some)})`;
  if (isSteady(errors, baseline)) {
    const hint = `If that is normal, add ${howToAccept(name, errors[0] as Attempt)}`;
    return anomalyOf('server-errors', errors, `Server errors: ${share(errors)}. ${hint}.`);
  }
  const unanswered = warm.filter(({ answer }) => answer === 'unknown');
  if (!isSteady(unanswered, baseline) || unanswered.length < Math.max(2 * minStreak, baseline.length / 4))
    return undefined;
  return `${share(unanswered)}: look at the service's log, or lower --rate`;
};

const neverAccepted: Rule = ({ name, attempts }) => {
  const last = attempts.at(-1);
  if (last === undefined) return `\`${name}\` never ran: increase its weight or the duration`;
  if (attempts.some(isAccepted)) return undefined;
  const missing = last.completion.notes?.missing;
  if (missing !== undefined) return `\`${name}\` was never accepted (${reasonOf(last)}): it ${missing}`;
  const hint = last.completion.type === 'ok' ? `: check the path, or add ${howToAccept(name, last)}` : '';
  return `none of ${formatCount(attempts.length)} \`${name}\` requests was accepted (${reasonOf(last)})${hint}`;
};

const threwWithoutFault: Rule = ({ baseline }) => {
  const first = baseline.find(({ answer }) => answer === 'exception');
  return (
    first &&
    `${requestName(first)} threw without any fault: ${reasonOf(first)}. Use \`assert\` to report a violation, or \`reject\` to report a refusal`
  );
};

/** An item may sell out at any time. But a lost session is no refusal, and refusals that begin with a fault suggest a leaked lock. */
const noLongerAccepted: Rule = ({ name, history, attempts }) => {
  // A repeat may be answered from the record of an attempt that took effect.
  const seen = new Set<string | undefined>();
  const answered = attempts.filter((attempt) => {
    const isRepeat = seen.has(attempt.key);
    if (attempt.completion.type !== 'fail') seen.add(attempt.key);
    return !isRepeat && !isFailure(attempt);
  });
  const before = answered.slice(0, answered.findLastIndex(isAccepted) + 1);
  const rest = answered.slice(before.length);
  const last = rest.at(-1);
  if (last === undefined || before.length === 0 || endOf(rest) - startOf(rest) < seconds(1)) return undefined;
  const isLikeLast = ({ completion }: Attempt): boolean => statusOf(completion) === statusOf(last.completion);
  const streak = rest.length - 1 - rest.findLastIndex((attempt) => !isLikeLast(attempt));
  const earlierShare = (before.filter(isLikeLast).length + 1) / (before.length + 2);
  const chance = before.filter(isAccepted).length / (before.length + 1);
  const stopped = `\`${name}\` was not accepted after ${formatDuration(endOf(before))} (${reasonOf(last)})`;
  if (last.answer === 'denied' && earlierShare ** streak < significance) {
    return `${stopped}: check its session and path. If that is an ordinary refusal, add ${howToAccept(name, last)}`;
  }
  if ((1 - chance) ** rest.length > significance) return undefined;
  // If requests compete for a lock, a few are refused just before the fault too.
  const usualStreak = Math.floor(3 * (1 / chance - 1));
  const fault = injectedFaults(history).find(
    ({ from }) => from >= startOf(before.slice(-1)) && from <= endOf(rest.slice(0, usualStreak + 1)),
  );
  return (
    fault &&
    `${stopped}, when ${fault.nemesis} hit: look for a lock that was left behind, or use inputs that do not run out`
  );
};

const underLoad: readonly Rule[] = [
  failedAssertion,
  stoppedWithoutFault,
  stoppedAfterFault,
  neverAccepted,
  steadyErrors,
  threwWithoutFault,
  noLongerAccepted,
];
