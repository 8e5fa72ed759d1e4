/** Sends recorded requests again. The history gets only their routes and statuses: bodies and headers stay in memory. */

import { request as httpRequest, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { truncate } from '../../core/measure/format.ts';
import { stepInputOf } from '../../core/model/flow-step.ts';
import type { ClientFactory, Connection } from '../../core/model/target.ts';
import type { Completion, Invocation, Json } from '../../core/model/types.ts';
import { mapStrings } from '../../core/secrets/records.ts';
import { decompressed } from '../../record/capture/compression.ts';
import { type Exchange, isHtml, typeOf, withoutHeaders } from '../../record/capture/exchange.ts';
import { headersOf, maxHeaderSize } from '../../record/capture/relay.ts';
import { perRun } from '../../service/context.ts';
import { givenAgain, withValues } from './givens.ts';
import type { Given, Recorded } from './model.ts';
import { isLongRandom, secretsOf } from './secrets.ts';
import { isSuccess } from './success.ts';

/** A request may be held, or be the first one after a restart. */
const timeoutMs = 30_000;
const maxErrorLength = 300;

/** A replay has its own connection, and its body may have another length. */
const framingHeader = /^(connection|content-length|transfer-encoding)$/;
/** Two or more ordinary words, such as `Deadlock detected`. */
const plainSentence = /\b[A-Z]?[a-z]+( [a-z]+\b)+/g;

export interface Answer {
  readonly body: string;
  readonly values: ReadonlyMap<Given, string>;
}

/** What the clients of a run share. */
export const replayOf = perRun(() => ({
  steps: new Map<string, Recorded>(),
  /** The output of an operation has the index of its answer. */
  answers: [] as Answer[],
  /** The session tokens that the last rewind has replaced. */
  sessions: new Map<Given, string>(),
}));

export const answerIn = (connection: Connection, output: Json | undefined): Answer | undefined =>
  replayOf(connection).answers[Object(output).answer];

export const recordedClient: ClientFactory = (connection) => ({
  invoke: (invocation, done) => perform(connection, invocation).then(done),
  close() {},
});

async function perform(connection: Connection, invocation: Invocation): Promise<Completion> {
  const { steps, answers, sessions } = replayOf(connection);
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
    answer = await send(connection.address(node, to?.port), request, values);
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
  answers.push({ body, values: given });
  return { type: 'ok', output: { status, answer: answers.length - 1 } };
}

async function send(address: string, request: Recorded, values: ReadonlyMap<Given, string>): Promise<Exchange> {
  const { exchange } = request;
  const isForm = typeOf(exchange.headers).endsWith('urlencoded');
  // Latin-1 keeps each byte of an upload.
  const recorded = Buffer.from(exchange.bytes ?? exchange.body).toString('latin1');
  const body = Buffer.from(withValues(recorded, request, values, isForm), 'latin1');
  const kept = withoutHeaders(exchange.headers, framingHeader);
  const headers = mapStrings(kept, (value) => withValues(value, request, values));
  const path = withValues(exchange.path, request, values);

  const reply = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = {
      method: exchange.method,
      path,
      headers: { ...headers, ...(body.length > 0 && { 'content-length': body.length }) },
      maxHeaderSize,
      agent: false,
      signal: AbortSignal.timeout(timeoutMs),
    };
    httpRequest(`http://${address}`, options, resolve).on('error', reject).end(body);
  });
  const plain = decompressed(await buffer(reply), headersOf(reply));
  const answer = { status: reply.statusCode ?? 0, responseHeaders: plain.headers, response: String(plain.bytes) };
  return { ...exchange, path, headers, body: String(body), ...answer };
}

/** With the plain sentences of its body, which may pass on the error of a store. A single word may be a secret. */
function refusalIn(answer: Exchange): string {
  const sentences = isHtml(answer) ? [] : (answer.response.match(plainSentence) ?? []);
  return truncate(`HTTP ${answer.status} ${sentences.join(' … ')}`.trim(), maxErrorLength);
}
