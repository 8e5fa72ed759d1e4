/** A proxy for the engine's socket that imitates an engine in a virtual machine, as users describe Docker Desktop. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type Server } from 'node:http';
import { connect } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { buffer, json } from 'node:stream/consumers';

/** After each start of a container, so many inspections show no published port. */
const inspectionsWithoutPorts = 3;

export async function startDesktopProxy(path: string, socketPath: string): Promise<Server> {
  const inspections = new Map<string, number>();
  /** The fields to replace in the engine's response. */
  const changesFor = (url = ''): object | undefined => {
    if (url === '/info') return { OperatingSystem: 'Docker Desktop' };
    const [, id, verb] = /^\/containers\/(\w+)\/(start|json)/.exec(url) ?? [];
    if (id === undefined) return undefined;
    const count = verb === 'start' ? 0 : (inspections.get(id) ?? 0) + 1;
    inspections.set(id, count);
    return count > 0 && count <= inspectionsWithoutPorts ? { NetworkSettings: { Ports: {} } } : undefined;
  };

  const server = createServer((incoming, outgoing) => {
    const { method, url, headers } = incoming;
    const changes = changesFor(url);
    const forwarded = request({ socketPath, method, path: url, headers, agent: false }, async (response) => {
      outgoing.statusCode = response.statusCode ?? 502;
      if (changes === undefined) {
        outgoing.flushHeaders();
        pipeline(response, outgoing, ignore);
      } else outgoing.end(JSON.stringify({ ...((await json(response)) as object), ...changes }));
    });
    incoming.pipe(forwarded).on('error', () => outgoing.destroy());
  });
  server.keepAliveTimeout = 0;

  // The body of an attach request is passed on after the engine's response, so it reaches the container's stdin.
  server.on('upgrade', async (attach: IncomingMessage, client: Duplex, rest: Buffer) => {
    const { url } = attach;
    const body = Buffer.concat([await buffer(attach), rest]);
    const engine = connect({ path: socketPath, allowHalfOpen: true });
    engine.write(`POST ${url} HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`);
    pipeline(engine, client, ignore);
    engine.once('data', () => {
      engine.write(body);
      pipeline(client, engine, ignore);
    });
  });
  await once(server.listen(path), 'listening');
  return server;
}

/** Either side may close a stream at any time. */
function ignore(): void {}
