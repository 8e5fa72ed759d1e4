/** A transaction over pages: it sees its own changes, and the pages hold them when it commits. Page 0 says where the trees are. */
import type { Json } from '../../../harness/core/model/types.ts';
import type { PageNumber, Pages } from './pages.ts';
import { createTree, type Store } from './tree.ts';

export interface Roots {
  readonly table: PageNumber;
  readonly index: PageNumber;
}

interface Meta extends Roots {
  /** No page from this one on was ever used. */
  readonly next: PageNumber;
  readonly free: readonly PageNumber[];
}

export interface Transaction extends Store {
  roots(): Roots;
  moveRoots(roots: Partial<Roots>): void;
  commit(durable: () => void): void;
  /** How many pages it has changed. */
  changed(): number;
}

/** So many free pages are remembered, as fit into a page; more are lost, and only cost their place. */
const mostFree = 100;

export function begin(pages: Pages, fanout: number): Transaction {
  const changes = new Map<PageNumber, Json>();
  const read = (page: PageNumber): Json => changes.get(page) ?? pages.read(page) ?? null;
  const meta = (): Meta => (read(0) as unknown as Meta | null) ?? { table: 0, index: 0, next: 2, free: [] };
  const change = (more: Partial<Meta>): void => void changes.set(0, { ...meta(), ...more } as unknown as Json);

  const transaction: Transaction = {
    fanout,
    read,
    write: (page, content) => void changes.set(page, content),
    allocate() {
      const { free, next } = meta();
      const [page] = free;
      change(page === undefined ? { next: next + 1 } : { free: free.slice(1) });
      return page ?? next;
    },
    free(page) {
      const { free } = meta();
      if (free.length < mostFree) change({ free: [...free, page] });
    },
    roots: meta,
    moveRoots(roots) {
      const { table, index } = { ...meta(), ...roots };
      if (table !== meta().table || index !== meta().index) change({ table, index });
    },
    commit(durable) {
      if (changes.size > 0) pages.commit(changes, durable);
      else pages.settled(durable);
    },
    changed: () => changes.size,
  };
  if (meta().table === 0) {
    const [table, index] = [createTree(transaction), createTree(transaction)];
    transaction.moveRoots({ table, index });
  }
  return transaction;
}
