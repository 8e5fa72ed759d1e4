/** Names what a try has shown. */

import { formatDuration } from '#harness/core/measure/format';
import { stepNameOf } from '#harness/core/model/flow-step';
import type { Comparison } from '#harness/core/model/verdict';
import { httpStatusOf } from '#harness/service/actions/answers';
import { errorOf } from '../check/answers.ts';
import type { Assessment } from '../check/assess.ts';
import { type Difference, isRowCount } from '../check/rules.ts';
import { type FlowPoint, injectionOf, isRace, isTwice, type Setup } from '../model.ts';
import { quotedName, requestNames } from '../plan/races.ts';

interface Diagnosis extends Pick<Comparison, 'requests'> {
  readonly id: string;
  readonly name: keyof typeof remedies;
  /** Its own sentences, and the kind of remedy. Without them, the most telling difference is put into words. */
  readonly wording?: Wording | undefined;
  /** Starts the sentence: "Two `add` requests both succeeded". */
  readonly happened: string;
  /** Starts the second one: "One after the other". */
  readonly otherwise: string;
}

interface Wording {
  readonly kind: keyof typeof remedies;
  readonly text: string;
}

export const remedies = {
  'limit-exceeded':
    'Check and take in one statement (`UPDATE … SET stock = stock - 1 WHERE stock > 0`), and refuse if it changes no row. If you count rows, lock their parent first.',
  'two-winners':
    'Let the write decide who wins, with a unique constraint or `UPDATE … WHERE` the old state, and refuse the request whose write changed no row.',
  'duplicate-value':
    'Take the value from a sequence, or from a row that you lock before you read it. Add a unique constraint, so that a duplicate cannot be stored.',
  'stale-cache':
    "Empty the cache after the commit, and put a version into its key, so that a slow read cannot bring an old value back. If the value may be this old, set the flow's `staleFor` above the entry's lifetime.",
  'server-error':
    'Expect the conflict: use `INSERT … ON CONFLICT`, or catch the error or the missing row, and answer as if the request had come second.',
  deadlock:
    'Take locks in the same order everywhere, for example sorted by ID, and retry a transaction that the database aborts.',
  'lost-update':
    'Lock the row before you read it (`SELECT … FOR UPDATE`), change it in one statement (`SET n = n + 1`), or let the write require the version that was read.',
  'duplicate-effect':
    'Let the store refuse the second write, with a unique constraint or `INSERT … ON CONFLICT`. A check before the write, or a lock in one process, does not.',
  'write-skew':
    'Let both requests lock one row, such as the parent, before they check anything. Or use serializable transactions and retry them, or a foreign key.',
  'partial-effect':
    'Make all writes in one transaction. For a message or a call to another service, write it to an outbox table in that transaction, and send it from there.',
  'lost-effect':
    'Answer and acknowledge only after the work is durable. Queue a job after the commit, from an outbox, and retry a call that fails.',
  'repeated-effect':
    'Give each outside call an idempotency key, and store the key of a request in the same transaction as its effect.',
};

export const diagnose = (point: FlowPoint, assessment: Assessment): Diagnosis =>
  (isRace(point) ? diagnoseRace : diagnoseFault)(point, assessment);

function diagnoseRace(point: FlowPoint, assessment: Assessment): Diagnosis {
  const { tried, differences, kind } = assessment;
  const [a, b] = point.schedule.requests;
  const names = requestNames(point.schedule.requests);
  const counts = differences.filter(isRowCount);
  const isDuplicate = a?.step === b?.step && counts.some(({ value, expected }) => Number(value) > Number(expected));
  const two = b?.from === 'another-user' ? "Two users'" : 'Two';
  // Two orders from two requests are wrong only because the second was a repeat of the first.
  const isRepeat = isDuplicate && isTwice(point.schedule.requests);
  // The step of a suite is named after its route, and sends no key of ours.
  const sameKey = isRepeat ? ` with the same ${names[0]?.includes(' /') ? 'content' : 'key'}` : '';
  const subject =
    a?.step === b?.step
      ? `${two} \`${names[0]}\` requests${sameKey}`
      : `\`${names[0]}\` and ${quotedName(names[1] ?? '')}`;
  const result = ['both failed', 'one succeeded', 'both succeeded'][tried.accepted.filter(Boolean).length];
  const wording = wordingOf(point, assessment, subject);
  const ofData = counts.length === 0 ? 'lost-update' : isDuplicate ? 'duplicate-effect' : 'write-skew';
  const isError = wording?.kind === 'server-error' || wording?.kind === 'deadlock';
  const isOverLimit = wording?.kind === 'limit-exceeded' && point.variant?.isCounted;
  return {
    id: `${isError ? 'server-error' : 'race'}/${point.place}${isOverLimit ? '/at-limit' : ''}`,
    name: isError ? 'server-error' : wording && (kind !== 'visible' || point.variant) ? wording.kind : ofData,
    wording,
    happened: `${subject} overlapped and ${result}`,
    otherwise: 'One after the other',
    requests: injectionOf(point)?.request === 0 ? names : names.toReversed(),
  };
}

/** @param subject names both requests */
function wordingOf(
  { action, variant, schedule }: FlowPoint,
  assessment: Assessment,
  subject: string,
): Wording | undefined {
  const { wrongAnswer, kind, differences, staleFor } = assessment;
  const overlapped = `${subject} overlapped${{ reversed: ' with their items in opposite orders', 'first-use': ' on a new stack' }[String(variant?.name)] ?? ''}`;
  const tables = new Set(differences.filter(({ source }) => source !== 'client').map((fact) => fact.subject));
  if (wrongAnswer?.name === 'two-winners' && variant?.isCounted) {
    const left = (variant.amount ?? 1) === 1 ? 'One place was left' : 'Enough was left for one request';
    return {
      kind: 'limit-exceeded',
      text: `${left}, and both \`${stepNameOf(action)}\` requests got it. One after the other, the second is refused.${wayToLimit(schedule.setup)}`,
    };
  }
  if (wrongAnswer?.name === 'two-winners' && (kind !== 'visible' || variant?.name === 'at-limit'))
    return {
      kind: 'two-winners',
      text: `${overlapped}, and both succeeded although only one can. One after the other, the second is refused.`,
    };
  // If a read shows that a number rose too little, "lost update" says more.
  const isRepeated =
    tables.size === 1 && differences.some(({ aspect, expected }) => aspect === 'repeated' && expected === '');
  if (wrongAnswer?.name === 'duplicate-value' && (kind !== 'visible' || isRepeated))
    return {
      kind: 'duplicate-value',
      text: `${overlapped}, and both clients got the same \`${wrongAnswer.column}\`. One after the other, each gets its own.`,
    };
  if (kind === 'visible') {
    if (staleFor === undefined || tables.size > 0) return undefined;
    const read = stepNameOf(differences[0]?.subject ?? action);
    return {
      kind: 'stale-cache',
      text: `${overlapped}, and ${formatDuration(staleFor)} later \`${read}\` still showed an old value.`,
    };
  }
  if (wrongAnswer?.name === 'created-twice')
    return {
      kind: 'duplicate-effect',
      text: `${overlapped}, and each created a row of its own (\`${wrongAnswer.column}\`). One after the other, they create only one.`,
    };
  if (wrongAnswer?.name !== 'server-error') return undefined;
  const { operation, cause } = wrongAnswer;
  const status = httpStatusOf(operation.completion);
  const who =
    new Set(schedule.requests.map(({ step }) => step)).size === 1 ? 'one' : `\`${stepNameOf(operation.action)}\``;
  const got = status === 500 ? 'HTTP 500' : `the database's error${status === 0 ? '' : ` as HTTP ${status}`}`;
  const error = cause ? errorOf(cause) : '';
  const after = cause ? ` after \`${cause.label}\` failed${error && ` (${error})`}` : '';
  return {
    kind: /deadlock|serialize/i.test(error) ? 'deadlock' : 'server-error',
    text: `${overlapped}, and ${who} got ${got}${after}. No serial order gives that answer.${kind === 'same' ? ' The data stayed right.' : ''}`,
  };
}

function wayToLimit({ lowered, used = 0 }: Setup = {}): string {
  if (lowered?.edit.do !== 'set')
    return used === 0 ? '' : ` The step had succeeded ${used === 1 ? 'once' : `${used} times`} before.`;
  const { at, to } = lowered.edit;
  return ` To get there, \`${stepNameOf(lowered.step)}\` was sent with \`${at[0]?.slice(1).join('.')}\` set to ${to}.`;
}

function diagnoseFault(point: FlowPoint, { tried, differences, baseline }: Assessment): Diagnosis {
  const step = stepNameOf(point.action);
  const named = (name: Diagnosis['name'], happened: string, otherwise: string): Diagnosis => ({
    id: `${name}/${point.place}`,
    name,
    happened,
    otherwise,
    requests: [step],
  });
  if (tried.injected === undefined)
    return named('repeated-effect', `\`${step}\` is idempotent and was sent twice`, 'After one request');
  const start = `In \`${step}\`, ${point.window}. The request`;
  const isMore = ({ aspect, value, expected }: Difference): boolean =>
    aspect === 'count' && Number(expected) > 0 && Number(value) > Number(expected);
  if (tried.accepted[0])
    return named(
      differences.some(isMore) ? 'repeated-effect' : 'lost-effect',
      `${start} succeeded`,
      'Without the fault',
    );
  const otherwise = baseline.schedule.moves[0]?.do === 'send' ? 'After the whole step' : 'Without the request';
  return named('partial-effect', `${start} failed after a part of its work`, otherwise);
}
