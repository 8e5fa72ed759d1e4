/** Records what limits the proof of a simulated run. */
import { caveatNote, doubtNote } from '#harness/core/faults/caveats';
import { serviceOf } from '#harness/core/faults/topology';
import type { NodeEvent, NodeId } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { witnessNote, witnessOf } from '#harness/core/test/witnesses';
import { ignoredPathsOf, maxNamedFiles, mayHoldData, outsideCaveat } from '#harness/worlds/common/outside-files';
import { sizeText } from '../limits.ts';
import type { Clients } from './clients.ts';
import type { Logs } from './logs.ts';

export interface Caveats {
  changed(node: NodeId, kind: NodeEvent['kind']): void;
  /** The node has read a file that a fault of its disk had spared. */
  readSpared(node: NodeId, path: string): void;
  /** The node has asked for something that the simulator lacks. */
  lacked(node: NodeId, what: string): void;
  /** Call it when the simulation stops. Only then is it known that a node has not merely been slow to create its files. */
  record(): void;
}

export function createCaveats(options: WorldOptions, clients: Clients, { mask }: Logs): Caveats {
  const { target, variant, recorder } = options;
  const { hosts } = clients.host.kernel.internet;
  const recorded = new Set<string>();
  const ofFiles = new Set<string>();
  let firstWithoutPower: NodeId | undefined;
  let hadData = false;
  const lookForData = (): void => {
    hadData ||= hosts.some(({ disk }) => disk.list().length > 0);
  };
  const note = (node: NodeId, caveat: string, name = caveatNote): void => {
    if (recorded.has(caveat)) return;
    recorded.add(caveat);
    recorder.event({ at: clients.now(), node, kind: 'note', name, data: caveat });
  };
  const noteUnreached = (node: NodeId, lack: string): void => {
    if (recorded.has(lack)) return;
    recorded.add(lack);
    recorder.event({ at: clients.now(), node, kind: 'note', name: witnessNote, data: [witnessOf(lack, false)] });
  };
  return {
    changed(node, kind) {
      if (kind === 'power-cut') firstWithoutPower ??= node;
      lookForData();
    },
    readSpared(node, path) {
      if (ofFiles.size >= maxNamedFiles || !mayHoldData(path, ignoredPathsOf(node, target, variant))) return;
      const caveat = outsideCaveat(mask(path));
      ofFiles.add(caveat);
      noteUnreached(node, caveat);
    },
    lacked(node, what) {
      note(node, `the simulator lacks ${mask(what)}`);
    },
    record() {
      // Memory is measured at moments of real time, which must not show in the history.
      for (const { id, limits } of hosts) {
        const size = sizeText(limits.sizes.containerMemory);
        if (!limits.hasOutgrownContainer) continue;
        const clause = `${serviceOf(id)} used more than ${size} of memory, at which its container would be killed`;
        note(id, clause, limits.sizes.isSetByUser ? doubtNote : caveatNote);
      }
      lookForData();
      if (recorder.header.linux !== undefined && firstWithoutPower !== undefined && !hadData)
        noteUnreached(
          firstWithoutPower,
          'no power cut reached any data, because no node had a file in its `dataFolder`',
        );
    },
  };
}
