/** Garage's administration: changes of the layout, and repairs. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ContractCall, QuorumOptions } from 'pitchpole';
import { ask } from '../kit.ts';

interface Layout {
  readonly version: number;
  readonly roles: readonly { readonly id: string }[];
}

export const nodes = ['n1', 'n2', 'n3', 'n4'];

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
  const { success } = await admin<{ success: object }>(address(input), 'GetNodeInfo?node=self');
  const [id = ''] = Object.keys(success);
  if (roles.some((role) => role.id === id) !== hasRole) {
    await perform(call, 'UpdateClusterLayout', { roles: [hasRole ? roleOf(id) : { id, remove: true }] });
    await perform(call, 'ApplyClusterLayout', { version: version + 1 });
  }
  for (let turn = 0; turn < 50; turn++) {
    const { versions } = await admin<{ versions: { status: string }[] }>(address(node), 'GetClusterLayoutHistory');
    if (versions.every(({ status }) => status !== 'Draining')) return;
    await sleep(500);
  }
  throw new Error('An older layout is still in use.');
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
