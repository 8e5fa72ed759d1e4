/** Sends recorded requests again. The history gets only their routes and statuses: bodies and headers stay in memory. */

import { truncate } from '#harness/core/measure/format';
import { type RequestEdit, stepInputOf } from '#harness/core/model/flow-step';
import type { ClientFactory, Connection } from '#harness/core/model/target';
import type { Completion, Invocation, Json } from '#harness/core/model/types';
import { edited } from '#harness/service/actions/edits';
import { perRun } from '#harness/service/context';
import { type Exchange, isHtml } from '../../record/capture/exchange.ts';
import { givenAgain } from './given-values.ts';
import type { GivenValue, Recorded } from './model.ts';
import { isLongRandom, secretsOf } from './secrets.ts';
import { send } from './send.ts';
import { isSuccess } from './success.ts';

const maxErrorLength = 300;

/** Two or more ordinary words, such as `Deadlock detected`. */
const plainSentence = /\b[A-Z]?[a-z]+( [a-z]+\b)+/g;

export interface Answer {
  readonly body: string;
  readonly values: ReadonlyMap<GivenValue, string>;
}

/** What the clients of a run share. */
export const replayOf = perRun(() => ({
  steps: new Map<string, Recorded>(),
  /** The output of an operation has the index of its answer. */
  answers: [] as Answer[],
  /** The session tokens that the last rewind has replaced. */
  sessions: new Map<GivenValue, string>(),
  /** The values of which a replay has got another one. */
  varying: new Set<GivenValue>(),
}));

export const answerIn = (connection: Connection, output: Json | undefined): Answer | undefined =>
  replayOf(connection).answers[Object(output).answer];

export const recordedClient: ClientFactory = (connection) => ({
  invoke: (invocation, done) => perform(connection, invocation).then(done),
  close() {},
});

async function perform(connection: Connection, invocation: Invocation): Promise<Completion> {
  const { steps, answers, sessions, varying } = replayOf(connection);
  const request = steps.get(invocation.action) as Recorded;
  const earlier = Object.values(stepInputOf(invocation)?.outputs ?? {});
  const values = new Map([...sessions, ...earlier.flatMap((one) => [...(answerIn(connection, one)?.values ?? [])])]);
  const { to, method } = request.exchange;
  const node = to?.service ?? invocation.node ?? connection.node;
  const traced = connection.traceRequests?.()?.({
    to: node,
    body: undefined,
    configured: {},
    method,
    path: request.route.slice(method.length + 1),
    headers: [],
  });

  let answer: Exchange;
  try {
    answer = await send(connection.address(node, to?.port), withEdit(request, stepInputOf(invocation)?.edit), values);
  } catch (error) {
    const { code = 'no answer' } = Object(error);
    traced?.failed(code);
    const kind = code === 'ABORT_ERR' ? 'timeout' : 'unreachable';
    return { type: code === 'ECONNREFUSED' ? 'fail' : 'info', error: code, kind };
  }
  traced?.responded(answer.status, []);
  for (const secret of secretsOf(answer)) connection.stack?.learnSecret(secret);

  const { status, response: body } = answer;
  if (status >= 500) return { type: 'info', error: `HTTP ${status}`, kind: 'other' };
  if (!isSuccess(answer, request)) return { type: 'fail', error: refusalIn(answer), kind: 'bad-request' };
  const given = givenAgain(request, answer);
  for (const [{ value: recorded }, value] of given) if (isLongRandom(recorded)) connection.stack?.learnSecret(value);
  for (const [recorded, value] of given) if (value !== recorded.value) varying.add(recorded);
  answers.push({ body, values: given });
  return { type: 'ok', output: { status, answer: answers.length - 1 } };
}

function withEdit(request: Recorded, edit: RequestEdit | undefined): Recorded {
  if (edit === undefined) return request;
  const [path, { body }] = edited(request.exchange.path, request.exchange, edit);
  return { ...request, exchange: { ...request.exchange, path, body: String(body) } };
}

/** With the plain sentences of its body, which may pass on the error of a store. A single word may be a secret. */
function refusalIn(answer: Exchange): string {
  const sentences = isHtml(answer) ? [] : (answer.response.match(plainSentence) ?? []);
  return truncate(`HTTP ${answer.status} ${sentences.join(' … ')}`.trim(), maxErrorLength);
}
