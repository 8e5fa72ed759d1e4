/** Garage's administration: changes of the layout, and repairs. */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import type { ContractCall, QuorumOptions } from 'pitchpole';
import { waitFor } from '../../kit/wait.ts';
import { ask } from '../kit.ts';

interface Layout {
  readonly version: number;
  readonly roles: readonly { readonly id: string }[];
}

export const nodes = ['n1', 'n2', 'n3', 'n4'];

/** In PKCS #8, the seed of an Ed25519 key follows these bytes. */
const keyPrefix = '302e020100300506032b657004220420';
const seedOf = (node: string): string => Buffer.from(node.padEnd(32)).toString('hex');

/** A node's ID is its public key. Fixed keys let each node name its peers, which Garage itself stores only once a minute. */
export function idOf(node: string): string {
  const key = createPrivateKey({ key: Buffer.from(keyPrefix + seedOf(node), 'hex'), format: 'der', type: 'pkcs8' });
  return createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-32).toString('hex');
}

/** The variables that `start.sh` reads. */
export const identityOf = (node: string): Record<string, string> => ({
  NODE_KEY: Buffer.from(seedOf(node) + idOf(node), 'hex').toString('base64'),
  PEERS: JSON.stringify(nodes.filter((peer) => peer !== node).map((peer) => `${idOf(peer)}@${peer}:3901`)),
});

export const roleOf = (id: string): object => ({ id, zone: id, capacity: 1e9, tags: [] });

export const admin = <Answer>(address: string | undefined, name: string, body?: object): Promise<Answer> =>
  ask(`${address}/v2/${name}`, body === undefined ? 'GET' : 'POST', body, { authorization: 'Bearer test' });

async function perform<Answer>({ node, address }: ContractCall<unknown>, name: string, body: object): Promise<Answer> {
  const answer = await admin<Answer & { code?: string }>(address(node), name, body);
  if (answer.code !== undefined) throw new Error(JSON.stringify(answer));
  return answer;
}

/** Garage's manual forbids applying one version at two nodes, so all must have the same layout first. */
async function changeLayout(call: ContractCall<string>, hasRole: boolean): Promise<void> {
  const { node, input, address } = call;
  const layouts = await Promise.all(nodes.map((each) => admin<Layout>(address(each), 'GetClusterLayout')));
  const [{ version, roles }] = layouts as [Layout];
  if (layouts.some((layout) => layout.version !== version)) throw new Error('The nodes have different layouts.');
  const id = idOf(input);
  if (roles.some((role) => role.id === id) !== hasRole) {
    await perform(call, 'UpdateClusterLayout', { roles: [hasRole ? roleOf(id) : { id, remove: true }] });
    await perform(call, 'ApplyClusterLayout', { version: version + 1 });
  }
  await waitFor('the end of the older layouts', 500, async () => {
    const { versions } = await admin<{ versions: { status: string }[] }>(address(node), 'GetClusterLayoutHistory');
    return versions.every(({ status }) => status !== 'Draining');
  });
}

export const hooks = {
  leave: (call) => changeLayout(call, false),
  join: (call) => changeLayout(call, true),
  maintain: {
    syncTables: (call) => perform(call, 'LaunchRepairOperation?node=self', { repairType: 'tables' }),
    repairVersions: (call) => perform(call, 'LaunchRepairOperation?node=self', { repairType: 'versions' }),
    snapshot: (call) => perform(call, 'CreateMetadataSnapshot?node=self', {}),
  },
} satisfies QuorumOptions['hooks'];
