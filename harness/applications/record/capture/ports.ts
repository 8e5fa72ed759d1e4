/** Holds the host ports of the Compose file, so that a suite reaches the run's stack at its usual addresses, and never the user's. */

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Connection } from '#harness/core/model/target';
import { HarnessError } from '#harness/core/util/errors';
import type { Service } from '#harness/service/service';
import { type Endpoint, isSameEndpoint, type Published } from './exchange.ts';
import type { Route } from './sockets.ts';

export interface Ports {
  readonly application: Endpoint;
  /** The application's address. Undefined if it has no fixed port. */
  readonly url: string | undefined;
  /** The host ports that are free, but on which this user may not listen. */
  readonly forbidden: readonly number[];
  /** Sets who gets the connections. Without anyone, they are closed. */
  serve(accept: ((client: Socket, to: Endpoint) => void) | undefined): void;
  close(): void;
}

export function publishedBy({ describe }: Pick<Service, 'describe'>): readonly Published[] {
  const described = describe?.() ?? {};
  return Object.keys(described)
    .toSorted()
    .flatMap((service) => {
      const { publishedPorts = [], hostPorts = [] } = described[service] ?? {};
      const random = publishedPorts.filter((port) => !hostPorts.some((fixed) => fixed.port === port));
      return [...hostPorts, ...random.map((port) => ({ port, hostPort: undefined }))].map((one) => ({
        service,
        ...one,
      }));
    });
}

export const routeTo = (to: Endpoint, { application }: Ports, connection: Connection): Route => ({
  ...(!isSameEndpoint(to, application) && { to }),
  address: () => connection.address(to.service, to.port),
});

/** @throws HarnessError if a port is taken */
export async function reservePorts(service: Service, published: readonly Published[]): Promise<Ports> {
  const [name = 'n1'] = service.clientNodes ?? [];
  const container = service.container?.(service.replicas?.(name)[0] ?? name, [], service.reference ?? {});
  const application = { service: name, port: container?.ports[0] ?? 0 };
  const servers: Server[] = [];
  const held = new Map<number, Endpoint>();
  const forbidden = new Set<number>();
  let accept: Parameters<Ports['serve']>[0];
  const close = (): void => {
    for (const server of servers.splice(0)) server.close();
  };
  for (const { hostPort, ...to } of published) {
    if (hostPort === undefined || held.has(hostPort)) continue;
    for (const host of ['127.0.0.1', '::1']) {
      const server = createServer((client) => (accept ? accept(client, to) : client.destroy()));
      servers.push(server);
      const problem = await listen(server, host, hostPort);
      if (problem === undefined) held.set(hostPort, to);
      else if (problem === 'EACCES') forbidden.add(hostPort);
      // A machine may have no IPv6.
      else if (problem === 'EADDRINUSE' || host !== '::1') {
        close();
        throw unavailable(hostPort, to, problem);
      }
    }
  }
  const settings = JSON.stringify([container?.environment, container?.command]);
  const hosts = [...held].flatMap(([port, to]) =>
    isSameEndpoint(to, application) ? [`localhost:${port}`, `127.0.0.1:${port}`] : [],
  );
  const host = hosts.find((one) => new RegExp(`${one}\\b`).test(settings)) ?? hosts[0];
  return {
    application,
    url: host && new URL(`http://${host}`).origin,
    forbidden: [...forbidden],
    serve(given) {
      accept = given;
    },
    close,
  };
}

/**
 * Resolves to the error code, if any. That listening succeeds proves too little: macOS and Windows allow it beside a wildcard
 * listener, and Docker can publish a port with a firewall rule alone. So the port must be closed before, and open afterwards.
 */
async function listen(server: Server, host: string, port: number): Promise<string | undefined> {
  if (await isOpen(host, port)) return 'EADDRINUSE';
  try {
    await once(server.listen(port, host), 'listening');
  } catch (error) {
    return String(Object(error).code);
  }
  return (await isOpen(host, port)) ? undefined : 'EADDRINUSE';
}

function isOpen(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  return once(socket, 'connect', { signal: AbortSignal.timeout(3000) })
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

function unavailable(port: number, { service }: Endpoint, code: string): HarnessError {
  const problem =
    code === 'EADDRINUSE' ? 'is in use, so requests to it would reach another program' : `cannot be opened (${code})`;
  return new HarnessError({
    code: 'bad-usage',
    message: `Port ${port}, which the Compose file publishes for \`${service}\`, ${problem}.`,
    hint: 'Stop what listens there. If that is your own stack, run `docker compose stop`.',
  });
}
