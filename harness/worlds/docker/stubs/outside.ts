/** Connects a service's containers to its stubs. The fault agent relays the bytes. */

import { connect } from 'node:net';
import { Duplex, pipeline } from 'node:stream';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { NodeId } from '#harness/core/model/types';
import { assert, errorMessage, HarnessError } from '#harness/core/util/errors';
import { createStubServer, type StubServer, type StubServerOptions } from '../../common/stubs/server.ts';
import type { Relayed } from '../agent/protocol.ts';
import type { AgentLink } from '../agent-link.ts';
import { containersByAddress } from '../nodes/addresses.ts';
import { createTls, type Tls } from './tls.ts';

/** What the containers need in order to reach the stubs. */
export interface OutsideAccess {
  /** The address of the name server. */
  readonly nameServer: string;
  /** The certificate of the run's authority. Undefined without stubs. */
  readonly authority: string | undefined;
}

export interface Outside extends Pick<Tls, 'distrust'> {
  readonly stubs: StubServer;
  /** Call it before any container is created. Resolves to undefined if the engine does not allow it and no stub needs it. */
  start(agent: AgentLink, addresses: Readonly<Record<NodeId, string>>): Promise<OutsideAccess | undefined>;
  /** Passes the connections to a free address of the run's network on to loopback. `ports` has the loopback port for each of its ports. */
  forward(address: string, ports: ReadonlyMap<number, number>): Promise<void>;
  /** The mistake in the test that ends the run, if there is one. */
  failure(): HarnessError | undefined;
}

interface OutsideOptions extends Omit<StubServerOptions, 'fail' | 'containers'> {
  readonly run: string;
  readonly containers: ReadonlyMap<NodeId, SystemContainer>;
}

const tlsHandshake = 0x16;

export function createOutside(options: OutsideOptions): Outside {
  const { run, containers } = options;
  let failure: HarnessError | undefined;
  let tls: Tls | undefined;
  let link: AgentLink | undefined;
  const forwarded = new Map<string, ReadonlyMap<number, number>>();
  const fail = (error: HarnessError): void => {
    failure ??= error;
  };
  const stubs = createStubServer({ ...options, fail });
  const { hosts, ports } = stubs;
  checkNameSettings(options, hosts);

  const start: Outside['start'] = async (agent, addresses) => {
    link = agent;
    const names = containersByAddress(addresses);
    const address = (Object.values(addresses)[0] ?? '').replace(/\d+$/, '3');
    const certificates =
      hosts.length === 0 ? undefined : await (await import('./certificates.ts')).createCertificates(run, hosts);
    tls = certificates && createTls(certificates, fail, options.progress);
    const streams = new Map<number, Duplex>();
    const receive = ({ connection, from = '', to = '', port, data }: Relayed): void => {
      const known = streams.get(connection);
      if (data === undefined) {
        streams.delete(connection);
        known?.push(null);
        return;
      }
      const bytes = Buffer.from(data, 'base64');
      const send = (part: Omit<Relayed, 'connection'>): void => agent.tell({ do: 'relay', connection, ...part });
      const stream = known ?? streamTo(send);
      if (known === undefined) {
        streams.set(connection, stream);
        const caller = names.get(from) ?? from;
        const serve = (plain: Duplex): void => stubs.accept(plain, caller, () => send({ end: 'reset' }), port);
        const local = port && forwarded.get(to)?.get(port);
        if (local) pipeline(stream, connect({ host: '127.0.0.1', port: local, noDelay: true }), stream, () => {});
        else if (bytes[0] === tlsHandshake && tls) tls.accept(stream, caller, serve);
        else serve(stream);
      }
      stream.push(bytes);
    };
    agent.onEvent(({ relayed, lookedUp }) => {
      if (relayed !== undefined) receive(relayed);
      const from = names.get(lookedUp?.from ?? '');
      if (lookedUp === undefined || from === undefined) return;
      const domains = containers.get(from)?.runtimeOptions?.dns_search ?? [];
      // The resolver also tries the name by itself.
      if (!domains.some((domain) => lookedUp.name.endsWith(`.${domain}`))) stubs.lookedUp(from, lookedUp.name);
    });
    try {
      await agent.ask({ do: 'outside', bridge: `pp-${run}`, address, hosts, ports });
      return { nameServer: address, authority: certificates?.authority };
    } catch (cause) {
      if (hosts.length === 0) return undefined;
      const message = `This engine cannot connect the containers to stubs (${errorMessage(cause)}).`;
      throw new HarnessError({ code: 'missing', message, hint: 'Use Docker Engine or Docker Desktop.', cause });
    }
  };
  const forward: Outside['forward'] = async (address, localPorts) => {
    assert(link !== undefined, 'the relay has started');
    forwarded.set(address, localPorts);
    await link.ask({ do: 'listen', address, ports: [...localPorts.keys()] });
  };
  return { stubs, start, forward, failure: () => failure, distrust: () => tls?.distrust() };
}

const streamTo = (send: (part: Omit<Relayed, 'connection'>) => void): Duplex =>
  new Duplex({
    allowHalfOpen: false,
    read() {},
    write(bytes: Buffer, _, done) {
      send({ data: bytes.toString('base64') });
      done();
    },
    final(done) {
      send({ end: 'close' });
      done();
    },
    destroy(error, done) {
      send({ end: 'close' });
      done(error);
    },
  });

function checkNameSettings({ containers, progress }: OutsideOptions, hosts: readonly string[]): void {
  for (const [id, { runtimeOptions: { dns = [], extra_hosts = [] } = {} }] of hosts.length > 0 ? containers : []) {
    if (dns.length > 0) progress?.(`${id} uses the run's name server instead of its \`dns\`, to reach the stubs`);
    const entry = extra_hosts.find((each) => hosts.includes(each.split('=')[0]?.toLowerCase() ?? ''));
    if (entry === undefined) continue;
    const message = `\`${id}\` has \`${entry}\` in \`extra_hosts\`, so it would not reach the stub for that host.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Remove that entry for the test.' });
  }
}
