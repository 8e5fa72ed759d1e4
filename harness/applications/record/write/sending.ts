/** Writes the statements that send a step's request and check its answer. */

import { isObject } from '#harness/service/json';
import { isRedirect } from '../capture/exchange.ts';
import { operationOf } from '../plan/hints.ts';
import type { Message, PlannedRequest, Source } from '../plan/model.ts';
import { isForm, sectionOf } from '../plan/plan.ts';
import { lastOf, successFlagOf } from '../plan/requests.ts';
import { answerOf } from '../plan/sources.ts';
import { Call, Code, code, Entries, identifier, type Part, sourceOf, type Value } from './code.ts';
import { type Leaf, typeFor } from './types.ts';
import { bodyCode, cutCode, pathCode, type Scope, textCode } from './values.ts';

/** Such as `const page = await ` and a call. */
export type Statement = readonly [start: string, rest: Value];

export interface Sending {
  readonly call: Call;
  /** The variable for what the call returns. */
  readonly variable: string;
  /** What follows the call: parsing its body, and checks. */
  readonly after: readonly Statement[];
  /** What the step returns if no value is taken from a text or a header. */
  readonly result: Code;
  /** The code that takes a value from the answer. */
  take(source: Source): Code;
}

export interface Outgoing extends Omit<Message, 'headers'> {
  readonly headers: Readonly<Record<string, Part>>;
  /** The values of the answer that are needed later. */
  readonly used: readonly Source[];
  /** Keeps the variables of several requests in one function apart. */
  readonly suffix: string;
}

export function sendingOf(step: PlannedRequest, outgoing: Outgoing, scope: Scope): Sending {
  const { to } = step.exchange;
  const receiver = scope.visitor + (to === undefined ? '' : `${sourceOf(new Call('at', to.service, to.port))}.`);
  if (isForm(scope.plan, step)) return submitting(step, outgoing, scope, receiver);

  const { used, suffix } = outgoing;
  const [answer, response] = [new Code(`answer${suffix}`), new Code(`response${suffix}`)];
  const { checks, checked } = checksOf(step, answer, scope);
  const hasJson = answerOf(step.hops).json !== undefined;
  const leaves = [...used.filter(({ part }) => part === 'json'), ...checked];
  const needsText = used.some(({ part }) => part === 'text');
  const type = leaves.length > 0 ? typeFor(leaves) : needsText ? 'string' : undefined;
  function take(source: Source): Code {
    const wholes = {
      json: () => pathCode(answer, source.path, scope),
      text: () => (source.cut ? answer : code`String(${answer})`),
      url: () => code`${response}.url.replace(/^.*?\\w(?=\\/)/, '')`,
      header: () => code`${response}.headers.get(${String(source.path[0])})${new Code(source.cut ? '' : " ?? ''")}`,
    };
    // The host in front of the path does not disturb a start with a word in it.
    const isClear = source.part === 'url' && /[a-z]/i.test(source.cut?.start ?? '');
    return cutCode(isClear ? code`${response}.url` : wholes[source.part](), source, scope);
  }

  const needsResponse = used.some(({ part }) => part === 'header' || part === 'url');
  const short = needsResponse ? undefined : shortCall(step, outgoing, scope, receiver, type);
  if (short !== undefined) return { call: short, variable: answer.source, after: checks, result: answer, take };
  const parsing = hasJson
    ? code`(await ${response}.json()) as ${new Code(type ?? 'object')}`
    : code`await ${response}.text()`;
  const isParsed = hasJson || needsText || !step.isWrite;
  const redirected: Statement[] =
    step.isWrite && step.hops.length > 1 && mayReject(step, scope)
      ? [[`if (!${response.source}.redirected) `, new Call('reject', 'it was not redirected')]]
      : [];
  return {
    call: sendCall(step, outgoing, scope, receiver),
    variable: response.source,
    after: [...redirected, ...(isParsed ? [[`const ${answer.source} = `, parsing] as const, ...checks] : [])],
    result: isParsed ? answer : code`${response}.status`,
    take,
  };
}

/** A login has no `reject`. If it is refused, it gets no cookie or token, and that is reported. */
const mayReject = (step: PlannedRequest, { plan }: Scope): boolean => sectionOf(plan, step) === 'flow';

/** For refusals that have the status 200. */
function checksOf(step: PlannedRequest, answer: Code, scope: Scope): { checks: Statement[]; checked: Leaf[] } {
  const until = scope.plan.waits.get(step.index)?.until;
  if (until !== undefined) return { checks: [], checked: [{ path: until.path, type: typeof until.value }] };
  if (!mayReject(step, scope)) return { checks: [], checked: [] };
  if (step.content.kind === 'graphql')
    return { checks: [['', new Call('rejectErrors', answer, identifier('reject'))]], checked: [] };
  const flag = step.isWrite ? successFlagOf(lastOf(step.hops)) : undefined;
  const { json } = answerOf(step.hops);
  if (flag === undefined && step.isWrite && operationOf(step.exchange) && isObject(json) && !json.error) {
    const check: Statement = [
      `if (${answer.source}.error) `,
      new Call('reject', code`JSON.stringify(${answer}.error)`),
    ];
    return { checks: [check], checked: [{ path: ['error'], type: 'unknown' }] };
  }
  if (flag === undefined) return { checks: [], checked: [] };
  return {
    checks: [[`if (!${answer.source}.${flag.name}) `, new Call('reject', code`JSON.stringify(${answer})`)]],
    checked: [{ path: [flag.name], type: 'boolean' }],
  };
}

function submitting(
  step: PlannedRequest,
  { path, body, headers, action, suffix }: Outgoing,
  scope: Scope,
  receiver: string,
): Sending {
  const page = new Code(`page${suffix}`);
  const given = {
    ...(action && { action: textCode(action, scope) }),
    ...(Object.keys(headers).length > 0 && { headers }),
  };
  const options = Object.keys(given).length === 0 ? [] : [given];
  const check: Statement = [`if (!${page.source}.redirected()) `, new Call('reject', 'the form was shown again')];
  return {
    call: new Call(`${receiver}form`, textCode(path, scope), bodyCode(body, scope), ...options),
    variable: page.source,
    after: step.hops.length > 1 && mayReject(step, scope) ? [check] : [],
    result: page,
    take: (source) => cutCode(source.part === 'url' ? code`${page}.path` : code`${page}.text()`, source, scope),
  };
}

/** With `get`, `post` and their like, if one of them can send the request. */
function shortCall(
  step: PlannedRequest,
  outgoing: Outgoing,
  scope: Scope,
  receiver: string,
  type: string | undefined,
): Call | undefined {
  const { method } = step.exchange;
  const body = encodedBody(step, outgoing, scope);
  const takesBody = ['PUT', 'POST', 'PATCH'].includes(method);
  if (isRedirect(method === 'GET' ? lastOf(step.hops) : step.exchange)) return undefined;
  if (!takesBody && (body !== undefined || !['GET', 'DELETE'].includes(method))) return undefined;
  const headers = Object.keys(outgoing.headers).length === 0 ? [] : [outgoing.headers];
  const hasBodyArgument = takesBody && (body !== undefined || headers.length > 0);
  const name = method === 'DELETE' && receiver === '' ? 'remove' : method.toLowerCase();
  const callee = receiver + name + (type === undefined ? '' : `<${type}>`);
  return new Call(
    callee,
    textCode(outgoing.path, scope),
    ...(hasBodyArgument ? [body ?? new Code('undefined')] : []),
    ...headers,
  );
}

function sendCall(step: PlannedRequest, outgoing: Outgoing, scope: Scope, receiver: string): Call {
  const { exchange, content, hops } = step;
  const isJson = content.kind === 'json' || content.kind === 'graphql';
  const headers = { ...(isJson && { 'content-type': 'application/json' }), ...outgoing.headers };
  const body = encodedBody(step, outgoing, scope);
  return new Call(`${receiver}send`, textCode(outgoing.path, scope), {
    method: exchange.method,
    ...(Object.keys(headers).length > 0 && { headers }),
    ...(body !== undefined && { body: isJson ? new Call('JSON.stringify', body) : body }),
    ...(isRedirect(exchange) && { redirect: hops.length > 1 ? 'follow' : 'manual' }),
  });
}

function encodedBody({ content, exchange }: PlannedRequest, outgoing: Outgoing, scope: Scope): Value | undefined {
  const body = bodyCode(outgoing.body, scope);
  if (content.kind === 'none') return undefined;
  if (content.kind === 'multipart') return new Call('multipart', body);
  if (content.kind === 'text') return new Call('new Blob', [body], { type: exchange.headers['content-type'] ?? '' });
  if (content.kind !== 'urlencoded' || !(body instanceof Entries)) return body;
  const pairs = body.all.flatMap(([name, value]) => (Array.isArray(value) ? value : [value]).map((one) => [name, one]));
  return new Call('new URLSearchParams', pairs.length > body.all.length ? pairs : body);
}
