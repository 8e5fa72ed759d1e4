/** Records a caveat if a node reads a file that a fault of its disk has spared, because it is outside its data folder. */

import { caveatNote } from '#harness/core/faults/caveats';
import type { NodeId } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { witnessNote, witnessOf } from '#harness/core/test/witnesses';
import { ignoredPathsOf, maxNamedFiles, outsideCaveat } from '../../common/outside-files.ts';
import type { Started } from '../nodes/start-up.ts';
import type { RunClock } from '../run-clock.ts';

export interface SparedFiles {
  /** Call it while the fault holds the node down. */
  spare(node: NodeId): Promise<void>;
  record(): Promise<void>;
}

export async function createSparedFiles(
  { target, variant, recorder }: WorldOptions,
  { agent, nodes }: Started,
  clock: RunClock,
): Promise<SparedFiles> {
  // A built-in mechanism has no other files.
  const watched = target.system === undefined ? [] : nodes.filter(({ setting }) => setting.dataFolder !== undefined);
  if (watched.length > 0) await agent.ask({ do: 'note-starts', nodes: watched.map(({ id }) => id) });
  const recorded = new Set<string>();
  /** @param isRead the node has relied on the file, so the fault has not put its data to the test */
  const note = (node: NodeId, caveat: string, isRead = false): void => {
    if (recorded.has(caveat) || recorded.size >= maxNamedFiles || clock.isOver()) return;
    recorded.add(caveat);
    const what = isRead ? { name: witnessNote, data: [witnessOf(caveat, false)] } : { name: caveatNote, data: caveat };
    recorder.event({ at: clock.now(), node, kind: 'note', ...what });
  };
  let hasSpared = false;
  return {
    async spare(node) {
      const dataFolder = watched.find(({ id }) => id === node)?.setting.dataFolder;
      if (dataFolder === undefined) return;
      hasSpared = true;
      const ignored = [dataFolder, ...ignoredPathsOf(node, target, variant)];
      // The fault itself has worked, so the run goes on.
      await agent
        .ask({ do: 'spare-files', node, ignored })
        .catch(() => note(node, 'the files outside the `dataFolder` could not be examined'));
    },
    async record() {
      if (!hasSpared) return;
      const { used = [] } = await agent.ask({ do: 'used-files' });
      for (const { node, path, use } of used) {
        const masked = watched.find(({ id }) => id === node)?.redact(path) ?? path;
        note(node, outsideCaveat(masked, use), use !== 'unknown');
      }
    },
  };
}
