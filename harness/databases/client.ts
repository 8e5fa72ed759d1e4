/** The client of a database that a survey has found, for the contract `database`. It is the same in both worlds. */
import type { ConnectionOptions } from 'node:tls';
import type { Connection } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import { assert } from '../core/util/errors.ts';
import { setupOf } from '../service/context.ts';
import type { Endpoint, Family, Session } from './family.ts';
import type { FoundDatabase, FoundPort } from './found.ts';
import { tlsOptionsOf } from './identities.ts';
import { portOf } from './wire.ts';

interface Call<Input = null> {
  readonly node: NodeId;
  readonly input: Input;
  /** The same object throughout one run. */
  readonly data: object;
  address(node: NodeId, port?: number): string;
}

/** One container may be both a member and where clients enter, so each connection is opened when it is first needed. */
type Connections = Map<FoundPort, Promise<Session>>;

/** `session` is what `open` has returned. */
type InSession<Input = null> = Call<Input> & { readonly session: unknown };

/** A pool keeps its connections, but also opens new ones. Through a gateway, the two may lead to different primaries. */
const writesPerNewConnection = 8;

export function clientOf(found: FoundDatabase, family: Family) {
  const { ports, layout, writes } = found;
  const certificates = new WeakMap<object, ReadonlyMap<FoundPort, ConnectionOptions | undefined>>();

  function endpointOf(port: FoundPort, { address, data }: Omit<Call, 'input'>): Endpoint {
    const { protocol, login } = port;
    return { ...portOf(address(port.node, port.port)), protocol, login, tls: certificates.get(data)?.get(port) };
  }
  function connect(port: FoundPort, call: Omit<Call, 'input'>): Promise<Session> {
    const ofMembers = endpointOf(memberPortOf(layout.members[0] as NodeId), call);
    return family.connect(endpointOf(port, call), { writes, kind: port.kind, size: layout.members.length, ofMembers });
  }
  const sessionAt = (port: FoundPort, call: Omit<InSession, 'input'>): Promise<Session> =>
    (call.session as Connections).getOrInsertComputed(port, () => connect(port, call));

  function memberPortOf(node: NodeId): FoundPort {
    const port = ports.find((one) => one.node === node && one.kind === 'member');
    assert(port !== undefined, `${node} is no member`);
    return port;
  }
  const gatewayPortOf = (node: NodeId): FoundPort | undefined =>
    layout.gateways.includes(node)
      ? ports.findLast((one) => one.node === node && (one.kind === 'gateway' || one.kind === 'router'))
      : undefined;
  const member = (call: InSession): Promise<Session> => sessionAt(memberPortOf(call.node), call);

  async function once<Result>(opening: Promise<Session>, use: (session: Session) => Promise<Result>): Promise<Result> {
    const session = await opening;
    return use(session).finally(session.close);
  }
  function closeAll(connections: Connections): void {
    for (const opening of connections.values()) opening.then((session) => session.close()).catch(() => {});
  }

  return {
    /** Call it once in each run, when the containers are up. */
    async prepareRun(connection: Connection): Promise<void> {
      const examiner = connection.stack?.examiner;
      if (examiner === undefined) return;
      const options = await Promise.all(ports.map(async (port) => [port, await tlsOptionsOf(port, examiner)] as const));
      certificates.set(setupOf(connection).data, new Map(options));
    },
    client: {
      open: (): Connections => new Map(),
      close: ({ session }: InSession) => closeAll(session as Connections),
      async findGap(call: Call): Promise<string | null> {
        const own = ports.filter(({ isProxy }) => !isProxy);
        const described = own.map(async (port) => ({
          ...(await family.describe(endpointOf(port, call))),
          node: port.node,
        }));
        return family.findGap(await Promise.all(described)) ?? null;
      },
      prepare: async (call: InSession) => void (await (await member(call)).prepare()),
      async add(call: InSession<number>): Promise<void> {
        const gateway = gatewayPortOf(call.node);
        if (gateway !== undefined && call.input % writesPerNewConnection === 0) {
          await once(connect(gateway, call), (session) => session.add(call.input));
          return;
        }
        await (await sessionAt(gateway ?? memberPortOf(call.node), call)).add(call.input);
      },
      read: async (call: InSession) => (await member(call)).read(),
      readCopy: async (call: InSession) => (await (await member(call)).readCopy?.()) ?? null,
      getRole: async (call: InSession) => ((await (await member(call)).leads()) ? 'leader' : 'follower'),
    },
    hooks: {
      promote: (call: Call) =>
        once(connect(memberPortOf(call.node), call), async (session) => void (await session.promote?.())),
    },
  };
}
