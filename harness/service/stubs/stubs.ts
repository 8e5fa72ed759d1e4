/** The `stubs` of a service: validates them, matches their routes, and turns what a route returns into a response. */

import { writeBigInts } from '../../core/history/exact-json.ts';
import type { ResolvedStub, StubEffect, StubLog, StubRequest, StubResponse } from '../../core/model/stack/stub.ts';
import type { Connection } from '../../core/model/target.ts';
import { isObject } from '../json.ts';
import { mistake, preview, requireFunction } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
import { stubKinds } from './stub-kinds.ts';

/**
 * Answers a request, at once or with a promise. A string is sent as text, `undefined` as 204, a `Response` as it is, and any
 * other value as JSON. `log` has the earlier requests of this run. Annotate `request` to type its body.
 */
export type StubRoute = { route(request: StubRequest, log: StubLog): unknown }['route'];

/**
 * Answers in place of an outside provider, over HTTP and HTTPS.
 *
 * @example
 * stubs: { 'pay.example': { idempotencyKey: 'Idempotency-Key', 'POST /v1/charges': ({ id }) => ({ id }) } }
 */
export interface Stub {
  /**
   * Adds routes after your own. A `store` answers `GET` with the last `PUT` to that path, and takes `DELETE`. A `sink` accepts
   * everything. A `backend` answers everything with its `{ host }`.
   */
  readonly as?: 'store' | 'sink' | 'backend';
  /** Makes a group: `web` becomes `web-1`, `web-2` and so on, with ports that count up from `port`. */
  readonly replicas?: number;
  /**
   * The header with the idempotency key, or a function that finds the key in a request. A repeat gets the first response, and its
   * route does not run again. Default: every request takes effect.
   */
  readonly idempotencyKey?: string | ((request: StubRequest) => unknown);
  /**
   * What routes leave behind, for `races` and `all-or-nothing`: `{ 'POST /quote': 'none', 'POST /cancel': { undoes: 'POST /book' } }`.
   * Default: `GET` leaves nothing, `PUT` replaces, `DELETE` removes what it names, and any other request is `'lasting'`.
   */
  readonly effects?: Readonly<Record<string, StubEffect>>;
  /** A port to answer on, besides 80 and 443. */
  readonly port?: number;
  /** Routes, such as `GET /v1/charges/:id`. `*` stands for any method, or for the rest of the path. The first match answers. */
  readonly [route: `${string} /${string}`]: StubRoute;
}

const example = "`{ 'pay.example': { 'POST /v1/charges': ({ id }) => ({ id }) } }`";

export function resolveStubs(stubs: Readonly<Record<string, Stub>>): readonly ResolvedStub[] {
  if (!isObject(stubs) || !Object.values(stubs).every((stub) => isObject(stub))) {
    throw mistake(`\`stubs\` must map host names to routes, not ${preview(stubs)}.`, `For example: ${example}`);
  }
  return Object.entries(stubs).flatMap(([name, stub]) => resolveGroup(name, stub));
}

function resolveGroup(name: string, { as: kind, replicas, ...stub }: Stub): readonly ResolvedStub[] {
  if (kind !== undefined && !Object.hasOwn(stubKinds, kind)) {
    throw mistake(`The stub for \`${name}\` has ${preview(kind)} for \`as\`.`, "Use 'store', 'sink' or 'backend'.");
  }
  if (replicas !== undefined && !(Number.isInteger(replicas) && replicas >= 1 && replicas <= 32)) {
    throw mistake(`The stub for \`${name}\` has ${preview(replicas)} \`replicas\`.`, 'Use a number from 1 to 32.');
  }
  return Array.from({ length: replicas ?? 1 }, (_, index) => {
    const host = replicas === undefined ? name : `${name}-${index + 1}`;
    const port = typeof stub.port === 'number' && { port: stub.port + index };
    // The user's routes come first, and replace those with the same key.
    return resolveStub(host, { ...stub, ...(kind && stubKinds[kind](host)), ...stub, ...port });
  });
}

export function stubLogOf({ stubs }: Connection, host: string): StubLog {
  if (stubs !== undefined) return stubs.logOf(host);
  throw mistake(`There is no stub for \`${host}\`.`, 'Add it to the `stubs` of `defineService`.');
}

function resolveStub(
  host: string,
  { idempotencyKey, effects = {}, port = 80, ...routes }: Omit<Stub, 'as' | 'replicas'>,
): ResolvedStub {
  const owner = `The stub for \`${host}\``;
  if (!/^([a-z\d_-]{1,63}\.)*[a-z][a-z\d_-]{0,62}$/.test(host) || /(^|\.)localhost$/.test(host)) {
    throw mistake(
      `A stub cannot answer for \`${host}\`.`,
      'Use a host name in lower case, such as `pay.example`, without a scheme, port or wildcard. It cannot be `localhost` or an address.',
    );
  }
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    throw mistake(`${owner} has the \`port\` ${preview(port)}.`, 'Use a number from 1 to 65535.');
  }
  if (idempotencyKey !== undefined && typeof idempotencyKey !== 'function' && !isHeaderName(idempotencyKey)) {
    const hint = "Name a header, such as `'Idempotency-Key'`, or pass a function: `({ body }) => body.key`.";
    throw mistake(`${owner} has the \`idempotencyKey\` ${preview(idempotencyKey)}.`, hint);
  }
  const handlers = new Map(Object.entries<StubRoute>(routes));
  if (handlers.size === 0) throw mistake(`${owner} has no routes.`, `For example: ${example}`);
  const patterns = [...handlers].map(([route, handler]) => {
    const pattern = patternOf(owner, route);
    requireFunction(owner, route, handler, '`({ id }) => ({ id })`');
    return { route, pattern };
  });
  const isEffect = ([route, effect]: [string, StubEffect]): boolean =>
    handlers.has(route) &&
    (effect === 'none' || effect === 'lasting' || (handlers.has(effect?.undoes) && effect.undoes !== route));
  if (!isObject(effects) || !Object.entries(effects).every(isEffect)) {
    const hint = `Map a route to \`'none'\`, \`'lasting'\` or \`{ undoes: anotherRoute }\`. Its routes are ${[...handlers.keys()].join(', ')}.`;
    throw mistake(`${owner} has the \`effects\` ${preview(effects)}.`, hint);
  }
  const blame = (part: string, error: unknown): never => {
    const hint = 'Fix the function. To answer with an error, return `Response.json(body, { status: 402 })`.';
    throw mistake(`${part} of the stub for \`${host}\` threw ${describeThrown(error)}.`, hint);
  };
  return {
    host,
    ports: [...new Set([80, 443, port])],
    routes: [...handlers.keys()],
    effects,
    match(method, path) {
      for (const { route, pattern } of patterns) {
        const found = pattern.exec(`${method} ${path}`);
        if (found === null) continue;
        const params = Object.entries(found.groups ?? {}).map(([name, value]) => [name, decode(value)]);
        return { route, params: Object.fromEntries(params) };
      }
      return undefined;
    },
    keyOf(request) {
      try {
        const key =
          typeof idempotencyKey === 'string'
            ? request.headers[idempotencyKey.toLowerCase()]
            : idempotencyKey?.(request);
        if (key instanceof Promise) throw new Error('it must not be async');
        return (key ?? '') === '' ? undefined : writeBigInts(key);
      } catch (error) {
        return blame('The `idempotencyKey`', error);
      }
    },
    async answer(request, log) {
      try {
        return await responseOf(await handlers.get(request.route)?.(request, log));
      } catch (error) {
        return blame(`The route \`${request.route}\``, error);
      }
    },
  };
}

const isHeaderName = (value: unknown): boolean => typeof value === 'string' && /^[\w-]+$/.test(value);

/** Matches the method and the path, with a space between them. */
function patternOf(owner: string, route: string): RegExp {
  const [, method, path] = /^([A-Z]+|\*) (\/[^\s?#*]*\*?)$/.exec(route) ?? [];
  const names = route.match(/(?<=\/:)\w+/g) ?? [];
  if (method === undefined || path === undefined || new Set(names).size < names.length) {
    throw mistake(
      `${owner} has the key \`${route}\`, which is neither a route nor an option.`,
      'A route looks like `GET /v1/charges/:id`, without a query. The options are `as`, `replicas`, `idempotencyKey`, `effects` and `port`.',
    );
  }
  const source = path
    .replace(/[.+^$(){}|[\]\\]/g, '\\$&')
    .replace(/\*$/, '.*')
    .replace(/\/:([a-z_]\w*)/gi, '/(?<$1>[^/]+)');
  return new RegExp(`^${method === '*' ? '\\S+' : method} ${source}$`);
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

async function responseOf(result: unknown): Promise<StubResponse> {
  if (result === undefined) return { status: 204, headers: [], body: new Uint8Array() };
  // By its tag, because the simulator has a `Response` class of its own.
  if (Object.prototype.toString.call(result) === '[object Response]') {
    const response = result as Response;
    return { status: response.status, headers: [...response.headers], body: Buffer.from(await response.arrayBuffer()) };
  }
  const [type, text] =
    typeof result === 'string' ? ['text/plain; charset=utf-8', result] : ['application/json', writeBigInts(result)];
  return { status: 200, headers: [['content-type', type]], body: Buffer.from(text) };
}
