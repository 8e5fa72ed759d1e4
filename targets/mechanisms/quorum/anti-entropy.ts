/**
 * How a node comes by what it has missed: hints are delivered, trees are compared with those of others, and a node whose disk is empty
 * asks them all before it answers anybody.
 */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import type { Coordinator } from './coordinator.ts';
import { isLeaf, leafOf, root, type Tree } from './merkle.ts';
import type { Cells, Message } from './messages.ts';
import type { Ring } from './ring.ts';
import type { Settings } from './settings.ts';
import type { Store } from './store.ts';

export interface Parts {
  readonly environment: Environment;
  readonly settings: Settings;
  readonly ring: Ring;
  readonly store: Store;
  readonly coordinator: Coordinator;
  /** For each other node, over the keys that both keep. */
  readonly trees: ReadonlyMap<NodeId, Tree>;
  /** Since this node found its disk empty: who was found to be as empty, and who has given it what it may have stored. */
  readonly empty: Set<NodeId>;
  readonly givers: Set<NodeId>;
  /** Who has told all that it keeps, recovered or not. */
  readonly heard: Set<NodeId>;
  /** Names the process: an answer to the one before is of no use. */
  readonly life: string;
}

const send = ({ environment }: Parts, to: NodeId, message: Message): void => environment.network.send(to, message);

export function compareNow(parts: Parts): void {
  const { environment, settings, store, coordinator, trees } = parts;
  environment.timers.set('compare', settings.compareMs * 1e6, () => compareNow(parts));
  for (const hint of [...store.hints()]) coordinator.give(hint.to, hint.key, hint.cell, () => store.delivered(hint));
  environment.metrics.set('quorum_hints_waiting', [...store.hints()].length);
  if (!settings.compares || trees.size === 0) return;
  const peer = environment.random.pick([...trees.keys()]);
  send(parts, peer, { type: 'compare', place: root, sum: (trees.get(peer) as Tree).at(root) });
}

export function onCompare(parts: Parts, from: NodeId, place: number, sum: number): void {
  const tree = parts.trees.get(from) as Tree;
  if (tree.at(place) === sum) return;
  if (isLeaf(place)) send(parts, from, { type: 'leaf', place, back: true, cells: cellsAt(parts, from, place) });
  else
    for (const below of [2 * place, 2 * place + 1])
      send(parts, from, { type: 'compare', place: below, sum: tree.at(below) });
}

export function onLeaf(parts: Parts, from: NodeId, place: number, back: boolean, cells: Cells): void {
  const { store, environment } = parts;
  environment.metrics.add('quorum_repaired_leaves_total');
  if (back) send(parts, from, { type: 'leaf', place, back: false, cells: cellsAt(parts, from, place) });
  for (const [key, cell] of cells) store.put(key, cell, () => {});
}

/** What this node and the other one both keep, at one leaf or at all of them. */
function cellsAt({ store, ring }: Parts, other: NodeId, place?: number): Cells {
  return [...store.keys()]
    .filter((key) => (place === undefined || leafOf(key) === place) && ring.homes(key).includes(other))
    .map((key) => [key, store.get(key)]);
}

/** Until then it may lack what it has acknowledged, and so answers no question. */
export function recover(parts: Parts): void {
  const { environment, store, givers, trees, life } = parts;
  if (store.isRecovered || isWhole(parts)) return;
  for (const node of trees.keys()) if (!givers.has(node)) send(parts, node, { type: 'recover', life });
  environment.timers.set('recover', 50_000_000, () => recover(parts));
}

function isWhole({ settings, trees, empty, givers, heard, store, environment }: Parts): boolean {
  const others = trees.size;
  // Of those who stored a write together with this node one is certainly among so many.
  const enough = Math.min(others, others + 2 - settings.write);
  // Where all are empty nobody has stored anything yet. Nor where some had noticed that before the others died, and all of them keep nothing.
  const isNew = empty.size === others || (heard.size === others && [...store.keys()].length === 0);
  if (settings.recovers && !isNew && givers.size < enough) return false;
  environment.note('recovered', { keys: [...store.keys()].length });
  store.recovered();
  return true;
}

export function onRecover(parts: Parts, from: NodeId, life: string): void {
  const { isRecovered } = parts.store;
  parts.empty.add(from);
  send(parts, from, { type: 'recovery', life, isRecovered, cells: cellsAt(parts, from) });
}

export function onRecovery(parts: Parts, from: NodeId, isRecovered: boolean, cells: Cells): void {
  const { store, empty, givers, heard } = parts;
  let left = cells.length;
  const one = (): void => {
    if (left-- > 0) return;
    (isRecovered ? givers : empty).add(from);
    heard.add(from);
    if (!store.isRecovered) isWhole(parts);
  };
  for (const [key, cell] of cells) store.put(key, cell, one);
  one();
}
