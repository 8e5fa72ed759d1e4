/** What a node keeps, on its disk: cells of keys, writes that it keeps for others (hints), and that it has recovered. */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import { openJournal } from '../parts/journal.ts';
import type { Settings } from './settings.ts';
import { type Cell, latest, merge, nothing } from './versions.ts';

export interface Hint {
  readonly to: NodeId;
  readonly key: string;
  readonly cell: Cell;
}

type Record =
  | { readonly kind: 'cell'; readonly key: string; readonly cell: Cell }
  | ({ readonly kind: 'hint' } & Hint)
  | { readonly kind: 'delivered'; readonly to: NodeId; readonly key: string }
  | { readonly kind: 'recovered' };

export interface Store {
  /** Only what is on the disk: what was read once may not be lost. */
  get(key: string): Cell;
  /** The same, and what is kept of it for others. */
  held(key: string): Cell;
  keys(): Iterable<string>;
  /** Merges, and says when the result is on the disk. */
  put(key: string, cell: Cell, durable: () => void): void;
  hints(): Iterable<Hint>;
  keep(hint: Hint, durable: () => void): void;
  delivered(hint: Hint): void;
  readonly isRecovered: boolean;
  recovered(): void;
}

/** @param changed told of every cell, also of those that were found */
export function openStore(
  disk: Disk,
  settings: Settings,
  changed: (key: string, before: Cell, after: Cell) => void,
  ready: () => void,
): Store {
  const cells = new Map<string, Cell>();
  const hints = new Map<string, Hint>();
  let isRecovered = false;
  const opened = openJournal(disk, 'cells', ready);
  const write = (record: Record, durable: () => void): void =>
    opened.journal.append(record as unknown as Json, durable);

  const together = (a: Cell, b: Cell): Cell => (settings.conflicts === 'latest' ? latest(merge(a, b)) : merge(a, b));
  const get = (key: string): Cell => cells.get(key) ?? nothing;
  const take = (key: string, cell: Cell): void => {
    const [before, after] = [get(key), together(get(key), cell)];
    cells.set(key, after);
    changed(key, before, after);
  };
  const idOf = ({ to, key }: Omit<Hint, 'cell'>): string => `${to} ${key}`;
  const remember = ({ to, key, cell }: Hint): void => {
    const before = hints.get(idOf({ to, key }))?.cell ?? nothing;
    hints.set(idOf({ to, key }), { to, key, cell: together(before, cell) });
  };

  for (const found of opened.records) {
    const record = found as unknown as Record;
    if (record.kind === 'cell') take(record.key, record.cell);
    else if (record.kind === 'hint') remember(record);
    else if (record.kind === 'delivered') hints.delete(idOf(record));
    else isRecovered = true;
  }

  return {
    get,
    held: (key) =>
      [...hints.values()].reduce((held, hint) => (hint.key === key ? together(held, hint.cell) : held), get(key)),
    keys: () => cells.keys(),
    put(key, cell, durable) {
      write({ kind: 'cell', key, cell }, () => {
        take(key, cell);
        durable();
      });
    },
    hints: () => hints.values(),
    keep(hint, durable) {
      remember(hint);
      if (settings.keepsHints) write({ kind: 'hint', ...hint }, durable);
      else durable();
    },
    delivered(hint) {
      // Something may have come to it meanwhile.
      if (hints.get(idOf(hint)) !== hint) return;
      hints.delete(idOf(hint));
      if (settings.keepsHints) write({ kind: 'delivered', to: hint.to, key: hint.key }, () => {});
    },
    get isRecovered() {
      return isRecovered;
    },
    recovered() {
      isRecovered = true;
      write({ kind: 'recovered' }, () => {});
    },
  };
}
