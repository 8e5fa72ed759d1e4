// Four nodes of Garage, with three copies of each object. Objects are the registers.
import { type ContractCall, defineService, quorum } from 'pitchpole';
import { only, s3Request, started, textOf } from '../kit.ts';
import { admin, hooks, identityOf, idOf, nodes, roleOf } from './admin.ts';

const key = { id: `GK${'0'.repeat(24)}`, secret: '0'.repeat(64) };
const s3Port = 3900;

interface Status {
  readonly layoutVersion: number;
}

async function assemble(addresses: Readonly<Record<string, string>>): Promise<string | undefined> {
  const { n1 } = addresses;
  const statuses = await Promise.all(Object.values(addresses).map((at) => admin<Status>(at, 'GetClusterStatus')));
  if (statuses[0]?.layoutVersion === 0) {
    const roles = nodes.map((node) => roleOf(idOf(node)));
    await admin(n1, 'UpdateClusterLayout', { roles });
    await admin(n1, 'ApplyClusterLayout', { version: 1 });
  }
  if (statuses.some(({ layoutVersion }) => layoutVersion === 0)) return undefined;
  await admin(n1, 'ImportKey', { accessKeyId: key.id, secretAccessKey: key.secret });
  await admin(n1, 'CreateBucket', { globalAlias: 'test' });
  const { id: bucketId } = await admin<{ id: string }>(n1, 'GetBucketInfo?globalAlias=test');
  const grant = { bucketId, accessKeyId: key.id, permissions: { read: true, write: true } };
  const { keys } = await admin<{ keys?: object[] }>(n1, 'AllowBucketKey', grant);
  return keys?.length === 1 ? 'the bucket can be used' : undefined;
}

const request = ({ node, address, key: name }: ContractCall<unknown>, method: string, body = '') =>
  s3Request(key, method, address(node, s3Port), `/test/${name}`, '', body);

export default only(
  defineService({
    name: 'service',
    nodes,
    container(node) {
      const container = started(import.meta.url, 3903, s3Port)(node);
      return { ...container, environment: { ...container.environment, ...identityOf(node) } };
    },
    assemble,
    implements: quorum({
      replicas: 3,
      readQuorum: 2,
      writeQuorum: 2,
      consistency: 'read-after-write',
      // Even with `metadata_fsync`, Garage runs SQLite with `synchronous = NORMAL`, which does not sync each commit.
      survives: 'kill',
      client: {
        write: (call) => textOf(request(call, 'PUT', String(call.input))),
        read: async (call) => JSON.parse((await textOf(request(call, 'GET'), 404)) ?? 'null'),
        delete: (call) => textOf(request(call, 'DELETE')),
      },
      hooks,
    }),
  }),
);
