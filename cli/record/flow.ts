/** Chooses the steps of a recording, and writes each as a function. */
import { leavesOf } from '../../harness/service/json.ts';
import { access, Code, indented, keyOf, listed, type Part, sourceOf, type Value } from './code.ts';
import { jsonIn, typeOf } from './exchange.ts';
import { nameOf } from './names.ts';
import type { Origin } from './origins.ts';
import type { Request } from './requests.ts';
import { placeholderOf, Values } from './values.ts';

/** The reads that only show the result. Each one makes every point slower. */
const maxReads = 4;

export interface RecordedStep {
  readonly name: string;
  readonly isWrite: boolean;
  /** `.step('pay', …)` */
  readonly source: string;
  /** The recorded values that stayed, although they look like IDs. */
  readonly suspects: readonly string[];
}

export interface RecordedFlow {
  readonly steps: readonly RecordedStep[];
  /** The headers that every step sends. */
  readonly headers: Readonly<Record<string, Part>>;
  /** The source of `users.login`. */
  readonly login: string | undefined;
  /** The credentials, by the name of their environment variable. */
  readonly variables: ReadonlyMap<string, string>;
}

type Call = ReturnType<Values['translate']> & { readonly request: Request };

/** @param service starts the names of the variables */
export function flowOf(service: string, all: readonly Request[]): RecordedFlow {
  const login = loginAmong(all);
  const session = login && sessionHeaderOf(login, all);
  const requests = all
    .slice(login === undefined ? 0 : all.indexOf(login) + 1)
    .filter((one) => !isLogout(one))
    .map((one) => withoutHeader(one, session?.name));
  const values = new Values(service, requests);
  const calls = requests.map((request): Call => ({ request, ...values.translate(request) }));
  const chosen = choose(calls, values);
  const names = new Map<Request, string>();
  for (const { request } of chosen) names.set(request, nameOf(request, values.isValue, [...names.values()]));

  const isCommon = ([name, value]: readonly [string, Part]): boolean =>
    !/\b(key|outputs)\b/.test(value instanceof Code ? value.source : '') &&
    !name.startsWith('if-') &&
    chosen.every(({ headers }) => sourceOf(headers[name] ?? null) === sourceOf(value));
  const headers = Object.fromEntries(Object.entries(chosen[0]?.headers ?? {}).filter(isCommon));
  const steps = chosen.map((call): RecordedStep => {
    const { request } = call;
    const own = Object.entries(call.headers).filter(([name]) => !(name in headers));
    const used = [...values.used].filter((origin) => origin.request === request);
    const expression = requests.reduce(
      (text, other, index) => text.replaceAll(placeholderOf(index), names.get(other) ?? ''),
      expressionOf({ ...call, headers: Object.fromEntries(own) }, used),
    );
    const name = names.get(request) as string;
    const options = 'idempotency-key' in request.headers && request.isWrite ? ', { idempotent: true }' : '';
    const head = `.${request.isWrite ? 'step' : 'read'}('${name}', ${functionOf(expression)}`;
    const source =
      `${head} ${expression}${options})`.length <= 118
        ? `${head} ${expression}${options})`
        : `${head}\n${indented(expression)}${options},\n)`;
    return { name, isWrite: request.isWrite, source, suspects: values.suspects.get(request) ?? [] };
  });
  return { steps, headers, login: login && loginSource(login, session, values), variables: values.variables };
}

/** Every write, each read that a later step needs, and the last of those that show what the flow made. A poll counts once. */
function choose(calls: readonly Call[], values: Values): readonly Call[] {
  const firstWrite = calls.findIndex(({ request }) => request.isWrite);
  const shows = ({ request: { exchange }, path }: Call): boolean =>
    path instanceof Code || values.names().some((name) => name.length >= 3 && exchange.response.includes(name));
  const later = calls
    .slice(firstWrite)
    .filter(({ request }) => !request.isWrite && typeOf(request.exchange.responseHeaders) !== '');
  const identityOf = ({ request }: Call): string =>
    request.path.replace(/[?&](_|t|since|_since|timestamp)=[^&]*/g, '') + request.exchange.body;
  const distinct = [...new Map(later.toReversed().map((call) => [identityOf(call), call])).values()].toReversed();
  // The page of a form that the flow submits shows nothing new.
  const isForm = ({ request }: Call): boolean => /\/(add|new|delete)\/?$/.test(request.path);
  const reads = (distinct.some(shows) ? distinct.filter(shows) : distinct)
    .filter((call) => !isForm(call))
    .slice(-maxReads);
  const chosen = new Set([...calls.filter(({ request }) => request.isWrite), ...reads]);
  // A request can only need an earlier one.
  for (const call of calls.toReversed().filter((one) => chosen.has(one) || !one.request.isWrite)) {
    const marker = placeholderOf(calls.indexOf(call));
    if ([...chosen].some(({ path, body, headers }) => sourceOf([path, body, headers]).includes(marker)))
      chosen.add(call);
  }
  return calls.filter((call) => chosen.has(call));
}

function expressionOf({ request, path, body, headers }: Call, used: readonly Origin[]): string {
  const { content, exchange } = request;
  const method = exchange.method.toLowerCase();
  const call = (name: string, ...args: readonly Value[]): string => listed(`${name}(`, args.map(sourceOf), ')');
  if (content.kind === 'form') return call('form', path, body);
  const hasHeaders = Object.keys(headers).length > 0;
  const payload = {
    none: undefined,
    json: body,
    graphql: body,
    fields: new Code(`new URLSearchParams(${sourceOf(body)})`),
    multipart: new Code(`multipart(${sourceOf(body)})`),
    text: new Code(`new Blob([${sourceOf(body)}], ${sourceOf({ type: typeOf(exchange.headers) })})`),
  }[content.kind];
  const type = typeArgumentOf(used);
  const takesBody = ['put', 'post', 'patch'].includes(method);
  if (
    used.some(({ place }) => place.kind === 'header') ||
    !(takesBody || (['get', 'delete'].includes(method) && payload === undefined))
  ) {
    const isJson = payload === body && content.kind !== 'none';
    const all = { ...(isJson && { 'content-type': 'application/json' }), ...headers };
    const sent = {
      method: exchange.method,
      headers: all,
      ...(payload !== undefined && { body: isJson ? new Code(`JSON.stringify(${sourceOf(body)})`) : payload }),
    };
    return `${call('send', path, sent)}.then(withHeaders${type})`;
  }
  const args = [
    ...(takesBody && (payload !== undefined || hasHeaders) ? [payload ?? new Code('undefined')] : []),
    ...(hasHeaders ? [headers] : []),
  ];
  const plain = call(`${method === 'delete' ? 'remove' : method}${type}`, path, ...args);
  return content.kind === 'graphql' ? `${plain}.then((answer) => withoutErrors(answer, reject))` : plain;
}

/** Describes only what later steps use. */
function typeArgumentOf(used: readonly Origin[]): string {
  if (used.some(({ place }) => place.kind === 'link')) return '<string>';
  const typeAt = (leaves: readonly (readonly [path: readonly (string | number)[], type: string])[]): string => {
    const leaf = leaves.find(([path]) => path.length === 0);
    const keys = [...new Set(leaves.map(([[key]]) => key))];
    const fieldOf = (key: unknown): string =>
      `${typeof key === 'number' ? key : keyOf(String(key))}: ${typeAt(leaves.filter(([[first]]) => first === key).map(([path, type]) => [path.slice(1), type]))}`;
    return leaf?.[1] ?? `{ ${keys.map(fieldOf).join('; ')} }`;
  };
  const leaves = used.flatMap(({ place, value }) =>
    place.kind === 'body' ? [[place.path, typeof value] as const] : [],
  );
  return leaves.length === 0 ? '' : `<${typeAt(leaves)}>`;
}

/** Takes from the context what the expression uses outside its string literals. */
function functionOf(expression: string): string {
  const code = expression.replace(/'(?:[^'\\]|\\.)*'/g, '');
  const uses = (name: string): boolean => new RegExp(`(?<![\\w./-])${name}\\b(?!:)`).test(code);
  const method = /^\w+/.exec(expression)?.[0];
  return `({ ${[...['key', 'outputs', 'reject'].filter(uses), method === 'remove' ? 'delete: remove' : method].join(', ')} }) =>`;
}

const fieldsOf = ({ content }: Request): readonly string[] =>
  'value' in content ? [...leavesOf(content.value)].map(([path]) => String(path.at(-1))) : [];
const hasPassword = (request: Request): boolean =>
  request.isWrite && fieldsOf(request).some((name) => /pass(word|wd)?\d?$/i.test(name));
const isLogout = ({ exchange: { path } }: Request): boolean => /(log|sign)[-_]?(out|off)/i.test(path);

/** The login of an account that exists already. After a sign-up, the login is a step, because its account has the fresh name. */
function loginAmong(requests: readonly Request[]): Request | undefined {
  const first = requests.find(({ isWrite }) => isWrite);
  const looksLikeLogin = ({ exchange: { path, body } }: Request): boolean =>
    /log[-_]?[io]n|sign[-_]?in|session|token|authenticate/i.test(`${path} ${/"query":"[^(]*/.exec(body)}`);
  return first && hasPassword(first) && looksLikeLogin(first) ? first : undefined;
}

interface SessionHeader {
  readonly name: string;
  /** What precedes the token, such as `Bearer `. */
  readonly prefix: string;
  readonly origin: Origin;
}

/** The header in which later requests repeat a token from the login's answer. */
function sessionHeaderOf(login: Request, all: readonly Request[]): SessionHeader | undefined {
  const later = all.slice(all.indexOf(login) + 1).flatMap(({ headers }) => Object.entries(headers));
  for (const [path, value] of leavesOf(jsonIn(login.exchange.response))) {
    const [name, text] =
      (typeof value === 'string' && value.length >= 8 && later.find(([, one]) => one.endsWith(value))) || [];
    if (name !== undefined && text !== undefined)
      return {
        name,
        prefix: text.slice(0, -String(value).length),
        origin: { request: login, value: String(value), place: { kind: 'body', path } },
      };
  }
  return undefined;
}

const withoutHeader = (request: Request, name: string | undefined): Request => ({
  ...request,
  headers: Object.fromEntries(Object.entries(request.headers).filter(([other]) => other !== name)),
});

function loginSource(request: Request, session: SessionHeader | undefined, values: Values): string {
  const withVariables = (value: unknown, field: string): Value => {
    if (typeof value === 'object' && value !== null)
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withVariables(item, key)]));
    return typeof value === 'string' &&
      /user|mail|login|name$|pass|secret|identifier/i.test(field) &&
      field !== 'operationName'
      ? values.variable(field, value)
      : (value as Value);
  };
  const body = withVariables('value' in request.content ? request.content.value : null, '');
  const content = request.content.kind === 'graphql' ? { ...request.content, kind: 'json' as const } : request.content;
  const expression = expressionOf(
    { request: { ...request, content }, path: request.path, body, headers: {} },
    session ? [session.origin] : [],
  );
  if (session?.origin.place.kind !== 'body') return `${functionOf(expression)} ${expression}`;
  const token = `answer${session.origin.place.path.map(access).join('')}`;
  const result =
    session.prefix === 'Bearer '
      ? `{ bearer: ${token} }`
      : `{ headers: { ${keyOf(session.name)}: ${sourceOf(session.prefix)} + ${token} } }`;
  return `${functionOf(expression)}\n${indented(`${expression}.then((answer) => (${result}))`)}`;
}
