/** The real `node:http` runs on the simulated sockets. This file replaces its uses of real time and of shared state. */
import http from 'node:http';
import https from 'node:https';
import type net from 'node:net';
import { currentProcess, type NodeProcess, type Patch } from '../process.ts';
import { replaceMethod, replaceProperty, undoAll } from '../replace.ts';
import { fromUndici } from './fetch.ts';
import { requireBuiltin, symbolOf } from './internals.ts';
import { adoptNextTimers } from './timers.ts';

interface Parser {
  readonly socket: HttpSocket | null;
  readonly incoming: http.IncomingMessage | null;
  /** Callbacks, by the constants of `HTTPParser`. */
  [event: number]: (() => void) | null;
}

interface HttpSocket extends net.Socket {
  readonly parser?: Parser | null;
}

interface ConnectionsList {
  all(): Parser[];
  idle(): Parser[];
  /** The parsers that are in the middle of a request, or are waiting for their first one. */
  active(): Parser[];
  expired(headersTimeout: number, requestTimeout: number): Parser[];
}

interface OutgoingMessage extends http.OutgoingMessage {
  _header: string;
  _storeHeader(firstLine: string, headers: unknown): void;
}

const { freeParser, HTTPParser } = requireBuiltin<{
  freeParser(parser: Parser, request: null, socket: HttpSocket): void;
  HTTPParser: { new (): Parser; readonly kOnMessageBegin: number };
}>('node:_http_common');

/** Native code holds a parser, and through it the whole process, until it is freed. */
export function freeParserOf(handle: object): void {
  // The handle's only symbol refers to its socket. It is missing if the server has not taken the connection yet.
  const [socket] = Object.getOwnPropertySymbols(handle).map((key) => Reflect.get(handle, key) as HttpSocket);
  if (socket?.parser instanceof HTTPParser) freeParser(socket.parser, null, socket);
}

export const dateHeaderPatch: Patch = () =>
  replaceMethod(
    http.OutgoingMessage.prototype as OutgoingMessage,
    '_storeHeader',
    (original) =>
      function (this: OutgoingMessage, firstLine, headers) {
        if (!this.sendDate || currentProcess() === undefined) return original.call(this, firstLine, headers);
        this.sendDate = false;
        try {
          original.call(this, firstLine, headers);
        } finally {
          this.sendDate = true;
        }
        if (/\r\ndate:/i.test(this._header)) return;
        // Node.js puts the date after the program's headers and before its own.
        const end = this._header.search(/\r\n(Connection: (keep-alive|close)\r\n|\r\n$)/) + 2;
        const date = new globalThis.Date().toUTCString();
        this._header = `${this._header.slice(0, end)}Date: ${date}\r\n${this._header.slice(end)}`;
      },
  );

const [firstPadding, secondPadding] = [Symbol('padding'), Symbol('padding')];

/**
 * Only for speed. Express changes the prototype of each request and response. V8 then gives the object a hidden class of its own
 * with each new property, so every access to it misses the inline caches, and evicts the entries of other code. Deleting a
 * property other than the last turns the object into a dictionary, and all dictionaries with one prototype share a hidden class.
 */
export const messagePrototypePatch: Patch = () =>
  replaceMethod(Object, 'setPrototypeOf', (original) => (object, prototype) => {
    if (!(object instanceof http.IncomingMessage || object instanceof http.ServerResponse)) {
      return original(object, prototype);
    }
    Reflect.set(object, firstPadding, true);
    Reflect.set(object, secondPadding, true);
    try {
      return original(object, prototype);
    } finally {
      Reflect.deleteProperty(object, firstPadding);
      Reflect.deleteProperty(object, secondPadding);
    }
  });

interface Connection {
  readonly number: number;
  /** In simulated milliseconds. Undefined once the request has been reported as expired. */
  requestStart: number | undefined;
}

/** Makes an HTTP server track its connections in simulated time. Other servers are left alone. */
export function prepareHttpServer(owner: NodeProcess, server: net.Server): void {
  const startChecks = server.listeners('listening').find(({ name }) => name === 'setupConnectionsTracking');
  if (startChecks === undefined) return;
  const now = (): number => owner.machine.clock.monotonic() / 1e6;
  const connections = new WeakMap<Parser, Connection>();
  let count = 0;
  server.on('connection', ({ parser }: HttpSocket) => {
    if (!parser) return;
    const connection = { number: count++, requestStart: now() };
    connections.set(parser, connection);
    parser[HTTPParser.kOnMessageBegin] = () => {
      connection.requestStart = now();
    };
  });

  const hasExpired = (parser: Parser, headersTimeout: number, requestTimeout: number): boolean => {
    const connection = connections.get(parser);
    if (connection?.requestStart === undefined) return false;
    const age = now() - connection.requestStart;
    const limits = parser.incoming?.complete === false ? [requestTimeout] : [requestTimeout, headersTimeout];
    if (!limits.some((limit) => limit > 0 && age > limit)) return false;
    connection.requestStart = undefined;
    return true;
  };
  const byAge = (a: Parser, b: Parser): number => (connections.get(a)?.number ?? 0) - (connections.get(b)?.number ?? 0);
  server.off('listening', startChecks as () => void).prependListener('listening', () => {
    adoptNextTimers(owner);
    startChecks.call(server);
    const list = Reflect.get(server, symbolOf(server, 'http.server.connections')) as ConnectionsList;
    const native = Object.getPrototypeOf(list) as ConnectionsList;
    // The native lists are ordered by real time and by memory address, which would decide the order of closing.
    for (const name of ['all', 'idle', 'active'] as const) list[name] = () => native[name].call(list).sort(byAge);
    list.expired = (...limits) => list.active().filter((parser) => hasExpired(parser, ...limits));
  });
}

const agentOptions = { keepAlive: true, scheduling: 'lifo', timeout: 5000 } as const;

/** Gives each process default connection pools of its own. */
export const globalAgentPatch: Patch = () =>
  undoAll([
    agentPerProcess(requireBuiltin('node:_http_agent'), () => new http.Agent(agentOptions)),
    agentPerProcess(https, () => new https.Agent(agentOptions)),
  ]);

function agentPerProcess(holder: { globalAgent: http.Agent }, create: () => http.Agent): () => void {
  const agents = new WeakMap<NodeProcess, http.Agent>();
  let shared = holder.globalAgent;
  const undo = replaceProperty(holder, 'globalAgent', {
    get() {
      const owner = currentProcess();
      if (owner === undefined) return shared;
      if (!agents.has(owner)) agents.set(owner, create());
      return agents.get(owner);
    },
    set(agent: http.Agent) {
      const owner = currentProcess();
      if (owner === undefined) shared = agent;
      else agents.set(owner, agent);
    },
  });
  return () => {
    undo();
    holder.globalAgent = shared;
  };
}

export const createHttps = (): object => Object.defineProperties({}, Object.getOwnPropertyDescriptors(https));

export function createHttp(owner: NodeProcess): object {
  const descriptors = Object.getOwnPropertyDescriptors(http) as PropertyDescriptorMap;
  // The real getters of these return the classes of the thread's own `fetch`.
  for (const name of ['WebSocket', 'CloseEvent', 'MessageEvent'].filter((each) => each in descriptors)) {
    const get = (): unknown => fromUndici(owner, name);
    descriptors[name] = { get, enumerable: true, configurable: true };
  }
  return Object.defineProperties({}, descriptors);
}
