/** Names what a try has shown. */

import { stepNameOf } from '../../../core/model/flow-step.ts';
import type { Comparison } from '../../../core/model/verdict.ts';
import type { Assessment } from '../check/assess.ts';
import { type Difference, isRowCount } from '../check/rules.ts';
import { type FlowPoint, injectionOf, isRace } from '../model.ts';
import { requestNames } from '../plan/races.ts';

interface Diagnosis extends Pick<Comparison, 'requests'> {
  readonly id: string;
  readonly name: keyof typeof remedies;
  /** Starts the sentence: "Two `add` requests both succeeded". */
  readonly happened: string;
  /** Starts the second one: "One after the other". */
  readonly otherwise: string;
}

export const remedies = {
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

function diagnoseRace(point: FlowPoint, { tried, differences }: Assessment): Diagnosis {
  const [a, b] = point.schedule.requests;
  const names = requestNames(point.schedule.requests);
  const counts = differences.filter(isRowCount);
  const isDuplicate = a?.step === b?.step && counts.some(({ value, expected }) => Number(value) > Number(expected));
  const two = b?.from === 'another-user' ? "Two users'" : 'Two';
  const subject = a?.step === b?.step ? `${two} \`${names[0]}\` requests` : `\`${names[0]}\` and \`${names[1]}\``;
  const result = ['both failed', 'one succeeded', 'both succeeded'][tried.accepted.filter(Boolean).length];
  return {
    id: `race/${point.place}`,
    name: counts.length === 0 ? 'lost-update' : isDuplicate ? 'duplicate-effect' : 'write-skew',
    happened: `${subject} overlapped and ${result}`,
    otherwise: 'One after the other',
    requests: injectionOf(point)?.request === 0 ? names : names.toReversed(),
  };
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
