/** RabbitMQ and whatever else speaks AMQP 0-9-1. That protocol does not tell which node leads a queue. */
import { seconds } from '#harness/core/model/define';
import { errorMessage } from '#harness/core/util/errors';
import {
  DatabaseRefused,
  type Description,
  type Endpoint,
  type Family,
  type Instance,
  LoginRefused,
  ownName,
  type Plan,
  type Writes,
} from '#harness/databases/family';
import { greet } from '#harness/databases/wire';
import { foldersOpenIn, oneOf, priceOfSync, remedyIf, tooFewVoters, using, votingAmong } from '../../parts/family.ts';
import { type Connection, driver, open } from '../connection.ts';
import { connect, quorumArguments } from './session.ts';

interface Facts {
  /** Whether the queue exists, and is a quorum queue. */
  readonly isQuorum: boolean;
}

const protocolHeader = 'AMQP\x00\x00\x09\x01';
/** The class and the method of `connection.start`, which follow the header of a frame. */
const connectionStart = '000a000a';

export const rabbitmq: Family<Facts> = {
  name: 'rabbitmq',
  title: 'RabbitMQ',
  protocols: {
    amqp: {
      usualPorts: [5672],
      answers: async (port) => (await greet(port, protocolHeader)).toString('hex', 7, 11) === connectionStart,
    },
  },
  drivers: [driver],
  usualUsers: ['guest'],
  hasDatabases: true,
  writeOptions: { queue: oneOf('classic', 'quorum') },
  dataSetting: 'RABBITMQ_MNESIA_BASE',
  describe,
  findGap: () => undefined,
  connect,
  dataFoldersOf: (server) =>
    foldersOpenIn(server, /^(.*?\/[^/]+@[^/.]+[^/]*)\/(quorum|coordination|msg_stores)\//).slice(0, 1),
  plan,
};

function describe(endpoint: Endpoint): Promise<Description<Facts>> {
  return using(
    open(endpoint).catch(refuse),
    ({ end }) => end(),
    async (connection) => {
      const { properties, succeeds } = connection;
      const exists = await succeeds((channel) => channel.checkQueue(ownName));
      // Declaring it again with another type fails.
      const isQuorum =
        exists && (await succeeds((channel) => channel.assertQueue(ownName, { arguments: quorumArguments })));
      const { product, version, cluster_name: cluster = `port ${endpoint.port}` } = properties;
      return {
        product: `${product} ${version}`,
        kind: 'member',
        id: cluster,
        clusterKeys: [await firstNameIn(connection, cluster)],
        takesWrites: true,
        facts: { isQuorum },
      };
    },
  );
}

/**
 * Unless a cluster is given a name, each node calls it by its own. So each is asked to declare an exchange with that name in an
 * argument. The first does, and the others of its cluster refuse with the name that the exchange has.
 */
async function firstNameIn({ openChannel }: Connection, own: string): Promise<string> {
  const channel = await openChannel();
  try {
    await channel.assertExchange(ownName, 'fanout', { alternateExchange: own });
    return own;
  } catch (error) {
    return /current is (?:the value )?'([^']+)'/.exec(errorMessage(error))?.[1] ?? own;
  }
}

function refuse(error: unknown): never {
  const message = errorMessage(error);
  if (/ConnectionOpenOk|NOT.ALLOWED/.test(message)) throw new DatabaseRefused(message);
  throw /ACCESS.REFUSED/.test(message) ? new LoginRefused(message) : error;
}

function plan(members: readonly Instance<Facts>[], writes: Writes): Plan {
  const { isQuorum } = (members[0] as Instance<Facts>).facts;
  const { leaderName: _, ...voting } = votingAmong(members, seconds(members.length > 1 ? 10 : 1));
  const toQuorum = (because: string, price: string) =>
    remedyIf(!isQuorum, {
      ...(writes.queue === undefined && { setting: { name: 'default_queue_type', value: 'classic' } }),
      remedy: `${because} Use quorum queues. If the application asks for those itself, add \`--writes queue=quorum\`.`,
      price,
    });
  const unsynced = toQuorum('A classic queue may confirm a message before it is on the disk.', priceOfSync);
  const hasFixedName = ({ hasHostname, server }: Instance<Facts>): boolean =>
    hasHostname || server.environment.RABBITMQ_NODENAME?.includes('@') === true;
  return {
    ...voting,
    ...(!isQuorum && { failover: 'none' }),
    hasCopies: false,
    writing: `persistent messages to a durable ${isQuorum ? 'quorum' : 'classic'} queue, and wait for each confirm`,
    advice: {
      crash: unsynced,
      volume: remedyIf(!members.every(hasFixedName), {
        setting: { name: 'hostname', value: '' },
        remedy:
          "A node's folder is named after its host, which is then the ID of its container. So a new container begins an empty one. Give the service a `hostname`.",
      }),
      detection:
        isQuorum || members.length === 1
          ? remedyIf(members.length === 2, tooFewVoters)
          : toQuorum('A classic queue is on one node.', 'Each message is then stored three times.'),
      follower: remedyIf(members.length === 2 && isQuorum, tooFewVoters),
    },
  };
}
