/**
 * Follows each item through the store's request log. Its batch is sent when it is full or its window ends. After each attempt
 * the front end at once retries, splits the batch or responds, as the store's answer requires. Item ids must be unique.
 *
 * Anomaly: `wrong-delivery`.
 */
import { breaches, type Case } from '#checkers/lib/breaches';
import type { Interval } from '#harness/core/measure/phases';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { readSettings } from '#harness/core/model/settings';
import type { Json, Nanos, Operation } from '#harness/core/model/types';
import {
  arrivalOf,
  departureOf,
  type LoggedRequest,
  overlap,
  requestLogsOf,
  timerAfter,
} from '../../parts/checkers/logged-requests.ts';
import { field } from '../../parts/fields.ts';
import { startUpTime } from '../../parts/request-log.ts';
import { reference, type Settings } from '../batch.ts';

interface Run {
  readonly settings: Settings;
  readonly hop: Nanos;
  /** When each item was submitted, by id. */
  readonly calledAt: ReadonlyMap<Json, Nanos>;
}

/** Something that the front end does with an item. */
interface ItemEvent {
  readonly what:
    | 'retried'
    | 'split off'
    | 'acknowledged'
    | 'rejected'
    | 'reported as unknown'
    | 'sent in another batch';
  readonly at: Interval;
}

const idsOf = ({ body }: LoggedRequest): Json[] => (field(body, 'batch') as Json[]).map((item) => field(item, 'id'));
const nameOf = ({ body }: LoggedRequest): Json => field(body, 'name');

export const delivery = onlyAsPlanned(
  breaches({
    name: 'delivery',
    anomaly: 'wrong-delivery',
    what: 'items',
    cases(history) {
      const logs = requestLogsOf(history);
      if (logs === undefined) return [];
      const submitted = history.operations.filter(({ action }) => action === 'submit');
      const calledAt = new Map(submitted.map((item) => [field(item.input, 'id'), item.calledAt]));
      const run = { settings: readSettings(reference, history.header.variant), hop: logs.hop, calledAt };
      const batches = logs.requests.map((request) => ({ request, ids: idsOf(request) }));
      const empty = batches
        .filter(({ ids }) => ids.length === 0)
        .map(({ request }) => ({
          at: request.sent.to,
          breach: `Wrong delivery: ${request.caller} sent an empty batch.`,
        }));
      const items = submitted.map((item) => {
        const id = field(item.input, 'id');
        const attempts = batches.filter(({ ids }) => ids.includes(id)).map(({ request }) => request);
        const problem = itemProblem(item, attempts, run);
        return {
          at: item.calledAt,
          operations: [item.index],
          breach: problem && `Wrong delivery: item ${id} ${problem}.`,
        };
      });
      return [...items, ...empty, ...droppedBatches(logs.requests, run.settings)];
    },
  }),
);

/**
 * The store takes requests in order. It may ignore a retry, or a request whose deadline has passed, which is ruled out if it
 * answered a later one before that deadline.
 */
const droppedBatches = (requests: readonly LoggedRequest[], { attemptMs }: Settings): Case[] =>
  requests.flatMap((request, index) => {
    const { caller, sent, answer } = request;
    if (answer !== null || sent.from < startUpTime) return [];
    const isRetry = requests.slice(0, index).some((earlier) => nameOf(earlier) === nameOf(request));
    const wasInTime = requests.slice(index).some(({ answered }) => answered.to < timerAfter(sent, attemptMs).from);
    return wasInTime && !isRetry
      ? { at: sent.to, breach: `Wrong delivery: the store ignored a batch of ${caller}.` }
      : [];
  });

function itemProblem(item: Operation, attempts: readonly LoggedRequest[], run: Run): string | undefined {
  const { completion, returnedAt = Number.POSITIVE_INFINITY } = item;
  const [first] = attempts;
  // Other checkers decide whether an item may be rejected without an attempt.
  if (first === undefined) return completion.type === 'fail' ? undefined : 'never reached the store';
  const response: ItemEvent = {
    what: ({ ok: 'acknowledged', fail: 'rejected', info: 'reported as unknown' } as const)[completion.type],
    at: departureOf(returnedAt, run.hop),
  };
  const problems = attempts.map((attempt, index) => {
    const next = attempts[index + 1];
    const actual = next === undefined ? response : { what: resendOf(attempt, next), at: next.sent };
    const retries = attempts.slice(0, index).filter((earlier) => nameOf(earlier) === nameOf(attempt)).length;
    const allowed = stepsAfter(attempt, retries, run.settings);
    if (field(attempt.body, 'leftMs') !== run.settings.attemptMs) return 'was sent with a wrong deadline';
    if (allowed.some(({ what, at }) => what === actual.what && overlap(at, actual.at))) return undefined;
    const expected = allowed.some(({ what }) => what === actual.what)
      ? 'too early or too late'
      : `instead of ${allowed[0]?.what}`;
    return `was ${actual.what} ${expected} after attempt ${retries + 1} of a batch of ${idsOf(attempt).length}`;
  });
  return flushProblem(first, run) ?? problems.find((problem) => problem !== undefined);
}

function flushProblem(
  batch: LoggedRequest,
  { settings: { batchItems, batchMs }, hop, calledAt }: Run,
): string | undefined {
  const times = idsOf(batch).map((id) => calledAt.get(id) ?? 0);
  if (times.length > batchItems) return `was in a batch of ${times.length} items (limit: ${batchItems})`;
  const windowEnd = timerAfter(arrivalOf(Math.min(...times), hop), batchMs);
  const due = times.length === batchItems ? arrivalOf(Math.max(...times), hop) : windowEnd;
  if (overlap(batch.sent, due) && batch.sent.from <= windowEnd.to) return undefined;
  return `was in a batch of ${times.length} that was not sent when it was full or ${batchMs} ms old`;
}

function resendOf(attempt: LoggedRequest, next: LoggedRequest): ItemEvent['what'] {
  if (nameOf(next) === nameOf(attempt)) return 'retried';
  return idsOf(next).length <= Math.ceil(idsOf(attempt).length / 2) ? 'split off' : 'sent in another batch';
}

/** What may follow an attempt. There are two possibilities if the answer was close to the timeout. */
function stepsAfter(attempt: LoggedRequest, retries: number, { attempts, attemptMs }: Settings): ItemEvent[] {
  const { sent, answer, answered } = attempt;
  const timeout = timerAfter(sent, attemptMs);
  const undecided = retries < attempts ? 'retried' : 'reported as unknown';
  const refused = idsOf(attempt).length === 1 ? 'rejected' : 'split off';
  const decided = field(answer, 'refused') === true ? refused : 'acknowledged';
  const afterAnswer: ItemEvent = { what: field(answer, 'outcome') === 'ok' ? decided : undecided, at: answered };
  const afterTimeout: ItemEvent = { what: undecided, at: timeout };
  return [
    ...(answered.from <= timeout.to ? [afterAnswer] : []),
    ...(answered.to >= timeout.from ? [afterTimeout] : []),
  ];
}
