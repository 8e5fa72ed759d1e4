/** Crashes nodes at a file operation: the agent's tracer holds them there, and an ordinary kill or power cut follows. */
import { posix } from 'node:path';
import type { Cluster } from '../../../core/faults/cluster.ts';
import type { AgentEvent } from '../agent/protocol.ts';
import { hasData } from './data-faults.ts';
import { type ClusterParts, type Injector, join } from './injector.ts';

export function crashTraps(
  { agent, folderOf }: ClusterParts,
  injector: Injector,
  inject: Cluster['inject'],
): Cluster['trap'] {
  const listeners = new Map<number, (event: NonNullable<AgentEvent['fileTrap']>) => void>();
  let traps = 0;
  agent.onEvent(({ fileTrap }) => {
    if (fileTrap !== undefined) listeners.get(fileTrap.trap)?.(fileTrap);
  });

  return async (nodes, { by, file, ...rest }) => {
    const trap = ++traps;
    let counted = 0;
    let isSprung = false;
    const release = (): void => {
      listeners.delete(trap);
      agent.tell({ do: 'disarm-file', trap });
    };
    const reached = new Promise<string>((resolve) => {
      listeners.set(trap, ({ count, held }) => {
        counted = count;
        if (held === undefined) return;
        isSprung = true;
        resolve(held);
      });
    });
    const sprung = reached.then(async (how) => {
      const crash = await inject({ kind: by, nodes }).finally(release);
      return { ...crash, evidence: join([{ took: true, how }, crash.evidence]) };
    });
    const withData = nodes.filter((node) => hasData(injector, node));
    const folders = Object.fromEntries(withData.map((node) => [node, posix.resolve(folderOf(node))]));
    const point = { ...rest, ...(file && { file: { source: file.source, flags: file.flags } }) };
    await agent.ask({ do: 'trap-file', trap, folders, point });
    return {
      sprung,
      isSprung: () => isSprung,
      disarm() {
        if (!isSprung) release();
        return counted;
      },
    };
  };
}
