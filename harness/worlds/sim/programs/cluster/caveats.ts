/** Records what limits the proof of a simulated run. */
import { caveatNote } from '#harness/core/faults/caveats';
import type { Recorder } from '#harness/core/history/history';
import type { NodeEvent, NodeId } from '#harness/core/model/types';
import type { Clients } from './clients.ts';

export interface Caveats {
  changed(node: NodeId, kind: NodeEvent['kind']): void;
  /** Call it when the simulation stops. Only then is it known that a node has not merely been slow to create its files. */
  record(): void;
}

export function createCaveats(recorder: Recorder, clients: Clients): Caveats {
  const { hosts } = clients.host.kernel.internet;
  const recorded = new Set<string>();
  let firstWithoutPower: NodeId | undefined;
  let hadData = false;
  const lookForData = (): void => {
    hadData ||= hosts.some(({ disk }) => disk.list().length > 0);
  };
  const note = (node: NodeId, caveat: string): void => {
    if (recorded.has(caveat)) return;
    recorded.add(caveat);
    recorder.event({ at: clients.now(), node, kind: 'note', name: caveatNote, data: caveat });
  };
  return {
    changed(node, kind) {
      if (kind === 'power-cut') firstWithoutPower ??= node;
      lookForData();
    },
    record() {
      lookForData();
      if (recorder.header.linux !== undefined && firstWithoutPower !== undefined && !hadData)
        note(firstWithoutPower, 'no node had a file in its `dataFolder`, and other files survive a power loss');
    },
  };
}
