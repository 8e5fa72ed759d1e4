/**
 * The program in a node's container. It runs the same node factory as the simulator, on real sockets, files, clocks and
 * timers. Clients and the harness use one HTTP port. Notes go to stdout as JSON lines, stamped with the host's
 * monotonic clock, which all containers share.
 *
 * If a handler throws, the process logs the error and exits. The harness records that line in the history as a crash.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type Environment, mostConnections, type Node, type NodeFactory } from '../../core/model/node.ts';
import type { Json } from '../../core/model/types.ts';
import { createRandom } from '../../core/util/random.ts';
import { createFiles } from './entry/files.ts';
import { freeze } from './entry/freeze.ts';
import { createLinks } from './entry/links.ts';
import { type NodeSettings, ports, readSettings } from './entry/settings.ts';
import { createTimers } from './entry/timers.ts';

export { type NodeSettings, readSettings } from './entry/settings.ts';

/** The response to `GET /inspect`. */
export interface NodeReport {
  readonly state: Json;
  readonly metrics: Readonly<Record<string, number>>;
  /** The node's wall clock, in milliseconds since 1970. */
  readonly wall: number;
  /** The number of notes written, so that the harness knows when it has read them all. */
  readonly notes: number;
}

/** Exit code of a process whose node code threw. */
const crashCode = 70;

/** Runs one node until the process is killed. */
export function runNode(factory: NodeFactory, settings: NodeSettings = readSettings()): void {
  const { self, addresses, roles, seed, variant, wallEpoch, folder } = settings;
  const metrics = new Map<string, number>();
  let notes = 0;
  let node: Node | undefined;

  /** Runs one of the node's handlers and turns an exception into a crash. */
  const runHandler = (handler: () => void): void => {
    try {
      handler();
    } catch (error) {
      crash(error);
    }
  };
  const began = process.hrtime.bigint();
  const links = createLinks({
    self,
    addresses,
    port: ports.peers,
    deliver: (from, body) => runHandler(() => node?.onMessage(from, body)),
  });
  const environment: Environment = {
    self,
    nodes: Object.keys(addresses),
    roles,
    clock: {
      now: () => (Date.now() - wallEpoch) * 1e6,
      monotonic: () => Number(process.hrtime.bigint() - began),
    },
    timers: createTimers(runHandler),
    network: { send: links.send },
    disk: createFiles(folder, runHandler),
    // A restarted process must not repeat its random numbers: two nodes that did so in step would never break a tie.
    random: createRandom(seed).split(`node:${self}@${began}`),
    metrics: {
      add: (name, by = 1) => metrics.set(name, (metrics.get(name) ?? 0) + by),
      set: (name, value) => metrics.set(name, value),
    },
    mark() {},
    note(name, data) {
      notes++;
      process.stdout.write(`${JSON.stringify({ at: String(process.hrtime.bigint()), name, data })}\n`);
    },
  };

  process.on('uncaughtException', crash);
  // PID 1 ignores SIGTERM unless it has a handler.
  process.on('SIGTERM', () => process.exit(0));
  runHandler(() => {
    node = factory(environment, variant);
    node.start();
  });

  const routes: Record<string, (body: Json, respond: Responder) => void> = {
    'POST /request': (body, respond) => runHandler(() => node?.onRequest(freeze(body), respond.json)),
    'GET /inspect': (_, respond) =>
      runHandler(() => {
        const report: NodeReport = {
          state: node?.inspect() ?? null,
          metrics: Object.fromEntries(metrics),
          wall: Date.now(),
          notes,
        };
        respond.json(report as unknown as Json);
      }),
    'POST /control': (body, respond) =>
      runHandler(() => {
        if (node?.control === undefined) respond.status(404);
        else respond.json(node.control(freeze(body)));
      }),
    'GET /unreached': (_, respond) => respond.json(links.unreached()),
    'GET /metrics': (_, respond) => respond.text(exposition(metrics)),
  };
  const server = createServer((request, response) => {
    const route = routes[`${request.method} ${request.url}`];
    if (route === undefined) responderFor(response).status(404);
    else readBody(request, (body) => route(body, responderFor(response)));
  });
  // Closing idle connections would reset requests that are in flight.
  server.keepAliveTimeout = 0;
  server.requestTimeout = 0;
  server.maxConnections = mostConnections;
  server.listen(ports.clients);
}

/** Formats metrics as Prometheus text. They are untyped, because counters and gauges are not distinguished here. */
export function exposition(metrics: ReadonlyMap<string, number>): string {
  const lines = [...metrics].map(([name, value]) => `${name.replace(/[^a-zA-Z0-9_:]/g, '_')} ${value}`);
  return [...lines, ''].join('\n');
}

interface Responder {
  json(body: Json): void;
  text(text: string): void;
  status(code: number): void;
}

function responderFor(response: ServerResponse): Responder {
  const send = (code: number, type: string, text: string): void => {
    // The client may have disconnected. If a node replies twice, the first reply counts.
    if (response.writableEnded || response.destroyed) return;
    response.writeHead(code, { 'content-type': type, 'content-length': Buffer.byteLength(text) }).end(text);
  };
  return {
    json: (body) => send(200, 'application/json', JSON.stringify(body)),
    text: (text) => send(200, 'text/plain; version=0.0.4', text),
    status: (code) => send(code, 'text/plain', ''),
  };
}

function readBody(request: IncomingMessage, use: (body: Json) => void): void {
  let text = '';
  request
    .setEncoding('utf8')
    .on('data', (chunk: string) => {
      text += chunk;
    })
    .on('end', () => use(text === '' ? null : (JSON.parse(text) as Json)));
}

function crash(error: unknown): never {
  const [name, stack] = error instanceof Error ? [`${error.name}: ${error.message}`, error.stack] : [String(error), ''];
  process.stderr.write(`${JSON.stringify({ crashed: name, stack })}\n`);
  process.exit(crashCode);
}
