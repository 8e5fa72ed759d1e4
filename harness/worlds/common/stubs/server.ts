/**
 * Everything outside a run's containers, in any world: serves the stubs on the connections that the world hands over, and notes the
 * hosts that have none. Routes run in the test's own process, which no fault reaches.
 */

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { type Cluster, stubFaults } from '#harness/core/faults/cluster';
import { truncate } from '#harness/core/measure/format';
import type { SystemContainer } from '#harness/core/model/stack/container';
import { type ResolvedStub, type StubResponse, type Stubs, unknownHostNote } from '#harness/core/model/stack/stub';
import type { Nanos, NodeId } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import { createCallLog } from '../call-log.ts';
import { createStubCalls, firstNumber, type StubFlow } from './calls.ts';
import { createStubFaults, injectedError } from './faults.ts';
import { contentOf, framed, requestBytes, responseBytes } from './messages.ts';
import { createStubNotes } from './notes.ts';
import { createProvider, memoryOf } from './provider.ts';

export interface StubServer extends Stubs {
  readonly ports: readonly number[];
  /** Serves HTTP on a connection from a container. `reset` aborts the connection. */
  accept(stream: Duplex, from: NodeId, reset: () => void, port?: number): void;
  /**
   * Answers one request, under the active faults. Resolves to undefined if the connection is to be closed instead.
   *
   * @param gone resolves when the caller has closed it
   * @param refusal replaces the route
   */
  exchange(
    flow: Pick<StubFlow, 'from' | 'to'>,
    content: ReturnType<typeof contentOf>,
    gone: Promise<void>,
    refusal?: StubResponse,
  ): Promise<StubResponse | undefined>;
  /** Call this when a container looks up a name that has no address. */
  lookedUp(from: NodeId, name: string): void;
  /** The cluster with its stubs, and with the calls to them. */
  addTo(cluster: Cluster): Cluster;
  /** Records the unanswered calls. */
  finish(): void;
}

export interface StubServerOptions extends Pick<WorldOptions, 'target' | 'recorder' | 'laterNemeses'> {
  readonly containers: ReadonlyMap<NodeId, Pick<SystemContainer, 'aliases' | 'hostname'>>;
  readonly recordsCalls: boolean;
  now(): Nanos;
  mask(text: string): string;
  /** Ends the run because of a mistake in the test. */
  fail(error: HarnessError): void;
  readonly progress?: ((text: string) => void) | undefined;
}

/** An application may make up a name for each request. */
const maxUnknownHosts = 50;

const mistake = (message: string, hint: string): HarnessError => new HarnessError({ code: 'bad-usage', message, hint });

/** @throws HarnessError if a stub has the name of a container */
export function createStubServer(options: StubServerOptions): StubServer {
  const { target, recorder, containers, now, mask, progress } = options;
  const stubs = target.system?.stubs ?? [];
  const providers = new Map(stubs.map((stub) => [stub.host, createProvider(stub)]));
  const hosts = [...providers.keys()];
  const ownNames = namesOf(containers, hosts);
  const providerOf = (host: string) => {
    const provider = providers.get(host);
    if (provider !== undefined) return provider;
    const hint = hosts.length === 0 ? 'Add it to `stubs`.' : `Use one of ${hosts.join(', ')}, or add it to \`stubs\`.`;
    throw mistake(`There is no stub for \`${host}\`.`, hint);
  };
  const log = createCallLog(recorder, now, progress);
  if (!options.recordsCalls) log.stop();
  const calls = createStubCalls(log, now, mask);
  const flows = new WeakMap<Duplex, StubFlow & { to: string; readonly port: number | undefined }>();
  const [faults, notes] = [createStubFaults(), createStubNotes(options)];
  const unknownHosts = new Set<string>();
  const memory = memoryOf([...providers.values()]);
  let connections = firstNumber;

  const exchange: StubServer['exchange'] = async (flow, content, gone, refusal) => {
    const at = now();
    const { stub, answer } = providerOf(flow.to);
    const match = stub.match(content.method, content.path);
    if (match === undefined) {
      const asked = truncate(mask(`${content.method} ${content.path}`), 200);
      throw mistake(
        `The stub for \`${stub.host}\` has no route for \`${asked}\`, which ${flow.from} sent.`,
        `Add that route, or \`'* /*'\` for all others. It has ${stub.routes.join(', ')}.`,
      );
    }
    const request = { id: `req_${memory.nextId++}`, from: flow.from, ...content, ...match };
    const decision = faults.decide(stub.host, request);
    const end = notes.begin(stub, request, decision);
    void gone.then(() => end('abandoned'));
    const reply = await decision.apply((fault = refusal) => answer(request, at, fault), gone);
    end(reply?.status ?? 'closed');
    return reply;
  };

  async function serve(message: IncomingMessage, bytes: Buffer, response: ServerResponse): Promise<void> {
    const flow = flows.get(message.socket);
    if (flow === undefined) return;
    flow.to = hostOf(stubs, message, flow.port);
    if (flow.to === '') {
      const asked = truncate(mask(`${message.method} ${message.url}`), 200);
      throw mistake(
        `${flow.from} sent \`${asked}\` without a \`Host\` header to port ${flow.port ?? 80}, which several stubs share.`,
        'Give the stub a `port` of its own and send the request there, or send the header.',
      );
    }
    const gone = new Promise<void>((resolve) => response.once('close', resolve));
    const { pass, drop } = calls.begin(flow);
    const hit = await pass('request', requestBytes(message, bytes));
    if (hit === 'reset') return;
    const refusal = stubFaults.some((fault) => fault === hit) ? injectedError(Number(hit?.slice(-3))) : undefined;
    const content = contentOf(message, bytes);
    const reply = await exchange(flow, content, gone, refusal);
    if (reply === undefined) {
      drop();
      if (!message.socket.destroyed) flow.reset();
    } else if ((await pass('reply', responseBytes(reply))) !== 'reset') {
      response.writeHead(reply.status, framed(reply).flat()).end(reply.body);
    }
  }

  const server = createServer((message, response) => {
    const chunks: Buffer[] = [];
    message.on('data', (chunk: Buffer) => chunks.push(chunk));
    message.on('end', () =>
      serve(message, Buffer.concat(chunks), response).catch((error: unknown) => {
        const failure = `A stub could not answer (${errorMessage(error)}).`;
        options.fail(error instanceof HarnessError ? error : mistake(failure, 'Check what its route returns.'));
        response.destroy();
      }),
    );
  });
  // Closing an idle connection could cross a request, which would be a fault that nobody asked for.
  server.keepAliveTimeout = 0;

  const view: Stubs = {
    hosts,
    memory,
    inject: faults.inject,
    logOf: (host) => providerOf(host).log,
    effectOf: (host, route) => providerOf(host).stub.effects?.[route],
  };
  return {
    ...view,
    ports: [...new Set(stubs.flatMap(({ ports }) => ports))],
    exchange,
    accept(stream, from, reset, port) {
      flows.set(stream, { from, to: '', connection: connections++, reset, port });
      server.emit('connection', stream);
    },
    lookedUp(from, name) {
      // A container that is down has no address either.
      if (ownNames.includes(name) || unknownHosts.size >= maxUnknownHosts || unknownHosts.has(name)) return;
      unknownHosts.add(name);
      recorder.event({ at: now(), node: from, kind: 'note', name: unknownHostNote, data: name });
      progress?.(`${from} asked for ${mask(name)}, which is outside the run and has no stub`);
    },
    addTo(cluster) {
      if (hosts.length === 0) return cluster;
      const withStubs = { ...cluster, stubs: view };
      return cluster.calls === undefined ? withStubs : { ...withStubs, calls: calls.addTo(cluster.calls, withStubs) };
    },
    finish() {
      calls.finish();
      notes.finish();
    },
  };
}

function namesOf(containers: StubServerOptions['containers'], hosts: readonly string[]): readonly string[] {
  const ownNames = [...containers]
    .flatMap(([id, { aliases = [], hostname = id }]) => [id, hostname, ...aliases])
    .map((name) => name.toLowerCase());
  const taken = hosts.find((host) => ownNames.includes(host));
  if (taken !== undefined) {
    throw mistake(`\`${taken}\` is the name of both a stub and a container.`, 'Remove one of them from the test.');
  }
  return ownNames;
}

/** All stubs share one address. A proxy often passes its client's `Host` on, so a port that only one stub has comes first. */
function hostOf(stubs: readonly ResolvedStub[], { headers }: IncomingMessage, port = 80): string {
  const [only, other] = stubs.filter(({ ports }) => ports.includes(port));
  return only !== undefined && other === undefined
    ? only.host
    : (headers.host ?? '').toLowerCase().replace(/\.?(:\d+)?$/, '');
}
