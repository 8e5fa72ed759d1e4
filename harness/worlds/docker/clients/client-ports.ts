/** The loopback ports through which clients reach the containers of one run. They stay the same until its end. */
import { setTimeout as pause } from 'node:timers/promises';
import type { AnswerLoss } from '#harness/core/faults/lost-answers';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { Reach } from '#harness/core/model/stack/discovery';
import type { NodeId } from '#harness/core/model/types';
import { createRelay, type Relay } from './relay.ts';
import { addRoutes, isLoopback, type Routes, withRoutes } from './rerouting.ts';
import { loopback, type ReservedPort, reservePort } from './reserved-port.ts';

export interface ClientPorts {
  /** Whether clients connect through relays, without which no answer can be lost. */
  readonly hasRelays: boolean;
  readonly losses: Set<AnswerLoss>;
  /** Reserves a loopback port for each port of the container. `addresses` are those on the run's network. */
  add(id: NodeId, setting: SystemContainer, addresses: readonly string[]): Promise<ContainerPorts>;
  /** See `RunningStack.addressForProgram`. */
  addressForProgram(address: string): string;
  /** See `RunningStack.asClient`. */
  asClient<Result>(reach: Reach, work: () => Result): Result;
  /** See `RunningStack.atEnd`. */
  atEnd(release: () => Promise<void>): void;
  /** Calls the functions that were registered with `atEnd`. */
  releaseClients(): Promise<void>;
  close(): void;
}

export interface ContainerPorts {
  /** The loopback port for each port of the container. */
  readonly hostPorts: ReadonlyMap<number, number>;
  /** Must be called before each start and after each exit. */
  onState(isUp: boolean): void;
}

interface Route {
  /** What the other containers may call this one, in lower case. */
  readonly hosts: readonly string[];
  readonly port: number;
  readonly published: number;
  readonly relay: Relay | undefined;
  isUp: boolean;
}

const releaseTimeoutMs = 5000;

export function createClientPorts(run: string, hasRelays: boolean): ClientPorts {
  const all: Route[] = [];
  const reserved: ReservedPort[] = [];
  const releases: (() => Promise<void>)[] = [];
  const losses = new Set<AnswerLoss>();
  const routes: Routes = { run, portFor: (host, port) => portAmong(all, host.toLowerCase(), port) };
  const removeRoutes = addRoutes(routes);

  async function reserve(): Promise<number> {
    const port = await reservePort();
    reserved.push(port);
    return port.number;
  }
  return {
    hasRelays,
    losses,
    async add(id, { ports, extraPorts = [], aliases = [], hostname = id }, addresses) {
      const hosts = [id, hostname, ...aliases, ...addresses].map((host) => host.toLowerCase());
      const intercept: AnswerLoss['intercept'] = (breakConnection) =>
        [...losses].some((loss) => loss.nodes.includes(id) && loss.intercept(breakConnection));
      const own: Route[] = [];
      for (const port of new Set([...ports, ...extraPorts])) {
        const published = await reserve();
        const relay = hasRelays ? createRelay(await reserve(), published, intercept) : undefined;
        own.push({ hosts, port, published, relay, isUp: false });
      }
      all.push(...own);
      return {
        hostPorts: new Map(own.map(({ port, published }) => [port, published])),
        onState(isUp) {
          for (const route of own) {
            route.isUp = isUp;
            route.relay?.setListening(isUp);
          }
        },
      };
    },
    addressForProgram(address) {
      const relay = all.find(({ published }) => address === `${loopback}:${published}`)?.relay;
      return relay === undefined ? address : `${loopback}:${relay.port}`;
    },
    asClient: (reach, work) => withRoutes(routes, reach, work),
    atEnd: (release) => void releases.push(release),
    async releaseClients() {
      const released = Promise.all(releases.map((release) => withRoutes(routes, 'own-containers', release)));
      await Promise.race([released, pause(releaseTimeoutMs, undefined, { ref: false })]);
    },
    close() {
      removeRoutes();
      for (const { relay } of all.splice(0)) relay?.close();
      for (const port of reserved.splice(0)) port.release();
    },
  };
}

function portAmong(routes: readonly Route[], host: string, port: number): number | undefined {
  const matching = routes.filter((route) =>
    isLoopback(host)
      ? port === route.published || port === route.relay?.port
      : port === route.port && route.hosts.includes(host),
  );
  // The replicas of a service share a name.
  const route = matching.find(({ isUp }) => isUp) ?? matching[0];
  return route?.relay?.isListening() ? route.relay.port : route?.published;
}
