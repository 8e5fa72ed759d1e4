/** Faults of a node's name lookups. They act on the datagrams to its name server, and on its `/etc/hosts`. */
import { constants, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { sumBy } from 'es-toolkit';
import type { Evidence, NodeId } from '#harness/core/model/types';
import type { AgentContext, RunningNode } from '../context.ts';
import { inFolder, pathOf, unless, using } from '../files/confined.ts';
import { perlProgram } from '../perl.ts';
import { isDying } from '../processes.ts';
import type { Fault } from '../protocol.ts';
import { inNamespace } from './shells.ts';

export type LookupFault = Extract<Fault, { kind: 'dns' }>;

/** What the active faults add up to. */
export interface LookupRule {
  readonly server: string;
  /** In seconds. Undefined if the lookups fail. */
  readonly delay: number | undefined;
}

const dockersServer = '127.0.0.11';
/** In seconds: how long a probe waits for an answer that should not come, and for one that should. */
const probeTimes = { broken: 0.2, healthy: 2 };

const faultsOf = ({ leases }: AgentContext, node: NodeId): LookupFault[] =>
  leases('dns').filter(({ nodes }) => nodes.includes(node));

export function lookupRuleOf(context: AgentContext, { id, pid }: RunningNode): LookupRule | undefined {
  const faults = faultsOf(context, id);
  if (faults.length === 0) return undefined;
  const fails = faults.some(({ delay }) => delay === undefined);
  return { server: nameServerOf(pid), delay: fails ? undefined : sumBy(faults, ({ delay = 0 }) => delay) / 1e9 };
}

/** Call it after a start. The engine writes the file anew at the next one, and until then the name server has the name. */
export function hideOwnName(context: AgentContext, { id, pid, address }: RunningNode): void {
  if (!faultsOf(context, id).some(({ hidesOwnName }) => hidesOwnName)) return;
  withFile(pid, 'hosts', constants.O_RDWR, (file) => {
    const lines = readFileSync(file, 'utf8').split('\n');
    const others = lines.filter((line) => line.split(/\s/)[0] !== address).join('\n');
    ftruncateSync(file, writeSync(file, others, 0));
  });
}

/** Has each node look up its own name at its name server, which must answer at once unless a fault is active. */
export async function probeLookups(context: AgentContext, nodes: readonly NodeId[]): Promise<Evidence> {
  const probe = async (node: RunningNode): Promise<Evidence> => {
    const rule = lookupRuleOf(context, node);
    const wait = rule === undefined ? probeTimes.healthy : Math.min(probeTimes.broken, (rule.delay ?? 1) / 2);
    const command = ['perl', ...perlProgram('lookup'), nameServerOf(node.pid), node.id, String(wait)];
    const { failed } = await inNamespace(node.pid, command);
    const took = failed === (rule !== undefined) || (await isDying(node.pid));
    return { took, how: `${node.id}: a lookup got ${failed ? 'no' : 'an'} answer within ${wait} s` };
  };
  const results = await Promise.all((await context.running(nodes)).map(probe));
  const how = results.map((one) => one.how).join(', ') || `${nodes.join(' ')}: the next start gets the change`;
  return { took: results.every(({ took }) => took), how };
}

function nameServerOf(pid: number): string {
  const text = withFile(pid, 'resolv.conf', constants.O_RDONLY, (file) => readFileSync(file, 'utf8'));
  const [, address = ''] = /^nameserver\s+(\S+)/m.exec(text ?? '') ?? [];
  return isIPv4(address) ? address : dockersServer;
}

/** Does nothing if the container has exited, or if it has no such plain file. A file of the user's is mounted read-only. */
function withFile<Result>(
  pid: number,
  name: string,
  flags: number,
  action: (file: number) => Result,
): Result | undefined {
  const openIn = (folder: number): number =>
    openSync(pathOf(folder, name), flags | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  return unless(['ENOENT', 'ESRCH', 'ELOOP', 'ENOTDIR', 'EROFS'], () =>
    using(openSync(`/proc/${pid}/root`, constants.O_DIRECTORY), (root) =>
      inFolder(root, ['etc'], (folder) => using(openIn(folder), action)),
    ),
  );
}
