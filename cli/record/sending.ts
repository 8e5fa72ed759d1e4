/** Writes the statements that send a step's request and check its answer. */
import { Call, Code, identifier, type Part, type Value } from './code.ts';
import { isRedirect, jsonIn, typeOf } from './exchange.ts';
import type { Origin } from './origins.ts';
import type { Step } from './translate.ts';
import { bodyTypeOf } from './types.ts';

/** Such as `const page = await ` and a call. */
export type Statement = readonly [start: string, rest: Value];

export interface Sending {
  readonly call: Call;
  /** The variable for what the call returns. */
  readonly variable: 'page' | 'response' | 'answer';
  /** What follows the call. After `response`, they parse the body into `answer`, if there is one. */
  readonly after: readonly Statement[];
  /** The text of the page, if it is one. */
  readonly html: Code;
  /** The variable that holds the step's result. */
  readonly result: 'page' | 'answer' | undefined;
}

/** @param used the values of the response that are needed later */
export function sendingOf(step: Step, used: readonly Origin[]): Sending {
  const { exchange, content, form } = step.request;
  if (form !== undefined) return submitting(step);
  // A login has no `reject`. If it is refused, it gets no cookie or token, and that is reported.
  const checks: Statement[] =
    content.kind === 'graphql' && !step.isLogin
      ? [['', new Call('rejectErrors', new Code('answer'), identifier('reject'))]]
      : [];
  const isPage = used.some(({ place }) => place.kind === 'link' || place.kind === 'tag');
  const type = isPage ? 'string' : bodyTypeOf(used);
  const needsHeaders = used.some(({ place }) => place.kind === 'header' || place.kind === 'location');
  const call = needsHeaders || isRedirect(exchange) ? undefined : shortCall(step, type);
  const html = new Code('answer');
  if (call !== undefined) return { call, variable: 'answer', after: checks, html, result: 'answer' };
  const hasJson = jsonIn(exchange.response) !== undefined && !isRedirect(exchange);
  const parsing: Statement = ['const answer = ', new Code(`(await response.json()) as ${type ?? 'object'}`)];
  const after = hasJson ? [parsing, ...checks] : [];
  return { call: sendCall(step), variable: 'response', after, html, result: hasJson ? 'answer' : undefined };
}

function submitting({ path, body, action, request, isLogin }: Step): Sending {
  const call = new Call('form', path, body, ...(action === undefined ? [] : [{ action }]));
  const check: Statement = ['if (!page.redirected()) ', new Call('reject', 'the form was shown again')];
  const after = isRedirect(request.exchange) && !isLogin ? [check] : [];
  return { call, variable: 'page', after, html: new Code('page.text()'), result: 'page' };
}

/** With `get`, `post` and their like, if one of them can send the request. */
function shortCall(step: Step, type: string | undefined): Call | undefined {
  const { method } = step.request.exchange;
  const body = bodyOf(step);
  const takesBody = ['PUT', 'POST', 'PATCH'].includes(method);
  if (!takesBody && (body !== undefined || !['GET', 'DELETE'].includes(method))) return undefined;
  const headers = Object.keys(step.headers).length === 0 ? [] : [step.headers];
  const hasBodyArgument = takesBody && (body !== undefined || headers.length > 0);
  const callee = (method === 'DELETE' ? 'remove' : method.toLowerCase()) + (type === undefined ? '' : `<${type}>`);
  return new Call(callee, step.path, ...(hasBodyArgument ? [body ?? new Code('undefined')] : []), ...headers);
}

function sendCall(step: Step): Call {
  const { exchange, content } = step.request;
  const isJson = content.kind === 'json' || content.kind === 'graphql';
  const headers = { ...(isJson && { 'content-type': 'application/json' }), ...step.headers };
  const body = isJson ? new Call('JSON.stringify', step.body) : bodyOf(step);
  return new Call('send', step.path, {
    method: exchange.method,
    ...(Object.keys(headers).length > 0 && { headers }),
    ...(body !== undefined && { body }),
    ...(isRedirect(exchange) && { redirect: 'manual' }),
  });
}

function bodyOf({ body, request: { content, exchange } }: Step): Value | undefined {
  switch (content.kind) {
    case 'none':
      return undefined;
    case 'urlencoded': {
      const fields = Object.entries(body as Record<string, Part | Part[]>);
      const pairs = fields.flatMap(([name, value]) => [value].flat().map((one) => [name, one]));
      return new Call('new URLSearchParams', pairs.length > fields.length ? pairs : body);
    }
    case 'multipart':
      return new Call('multipart', body);
    case 'text':
      return new Call('new Blob', [body], { type: typeOf(exchange.headers) });
    default:
      return body;
  }
}
