/**
 * A B+tree (Bayer & McCreight 1972; Comer 1979): entries in the leaves, in the order of their keys, and above them pages that say
 * which leaf begins where. A page that grows too large splits in two; one that is empty goes.
 */
import type { Json } from '../../../harness/core/model/types.ts';
import type { PageNumber } from './pages.ts';

export type Entry = readonly [key: string, value: Json];
/** The first key that may be below a page. */
type Child = readonly [first: string, page: PageNumber];
type Content = { readonly entries: readonly Entry[] } | { readonly children: readonly Child[] };

/** Where a tree's pages are kept. */
export interface Store {
  /** So many entries or children fit into a page. */
  readonly fanout: number;
  read(page: PageNumber): Json;
  write(page: PageNumber, content: Json): void;
  allocate(): PageNumber;
  free(page: PageNumber): void;
}

export function createTree(store: Store): PageNumber {
  const root = store.allocate();
  store.write(root, { entries: [] });
  return root;
}

export function get(store: Store, root: PageNumber, key: string): Json | undefined {
  const content = contentOf(store, root);
  if ('entries' in content) return content.entries.find(([own]) => own === key)?.[1];
  return get(store, placeOf(content.children, key)[1], key);
}

/** Entries whose keys are not below `from` and below `to`, in order. */
export function range(store: Store, root: PageNumber, from: string, to: string): readonly Entry[] {
  const content = contentOf(store, root);
  if ('entries' in content) return content.entries.filter(([key]) => key >= from && key < to);
  const { children } = content;
  const [first, last] = [from, to].map((key) => children.indexOf(placeOf(children, key))) as [number, number];
  return children.slice(first, last + 1).flatMap(([, page]) => range(store, page, from, to));
}

/** Returns the root, which is another one where the old one has split. */
export function put(store: Store, root: PageNumber, key: string, value: Json): PageNumber {
  const halves = insert(store, root, key, value);
  if (halves.length === 1) return root;
  const above = store.allocate();
  store.write(above, { children: halves });
  return above;
}

export function remove(store: Store, root: PageNumber, key: string): PageNumber {
  if (without(store, root, key) === undefined) return createTree(store);
  return lowered(store, root);
}

export function heightOf(store: Store, root: PageNumber): number {
  const content = contentOf(store, root);
  return 'entries' in content ? 1 : 1 + heightOf(store, (content.children[0] as Child)[1]);
}

function insert(store: Store, page: PageNumber, key: string, value: Json): readonly Child[] {
  const content = contentOf(store, page);
  if ('children' in content) {
    const { children } = content;
    const below = placeOf(children, key);
    const grown = children.toSpliced(children.indexOf(below), 1, ...insert(store, below[1], key, value));
    return split(store, page, grown, (part) => ({ children: part }));
  }
  const { entries } = content;
  const after = entries.findIndex(([own]) => own >= key);
  const at = after < 0 ? entries.length : after;
  const grown = entries.toSpliced(at, entries[at]?.[0] === key ? 1 : 0, [key, value]);
  return split(store, page, grown, (part) => ({ entries: part }));
}

/** Writes a page's new content, into two where it no longer fits into one. */
function split<Item extends Entry | Child>(
  store: Store,
  page: PageNumber,
  items: readonly Item[],
  content: (part: readonly Item[]) => Json,
): readonly Child[] {
  const firstOf = (part: readonly Item[]): string => (part[0] as Item)[0];
  if (items.length <= store.fanout) {
    store.write(page, content(items));
    return [[firstOf(items), page]];
  }
  const half = items.length >> 1;
  const [left, right] = [items.slice(0, half), items.slice(half)];
  const fresh = store.allocate();
  store.write(page, content(left));
  store.write(fresh, content(right));
  return [
    [firstOf(left), page],
    [firstOf(right), fresh],
  ];
}

/** The page without the key; undefined where nothing is left of it. */
function without(store: Store, page: PageNumber, key: string): PageNumber | undefined {
  const content = contentOf(store, page);
  if ('entries' in content) {
    const left = content.entries.filter(([own]) => own !== key);
    if (left.length === 0) return released(store, page);
    if (left.length < content.entries.length) store.write(page, { entries: left });
    return page;
  }
  const below = placeOf(content.children, key);
  if (without(store, below[1], key) !== undefined) return page;
  const left = content.children.filter((child) => child !== below);
  if (left.length === 0) return released(store, page);
  store.write(page, { children: left });
  return page;
}

function released(store: Store, page: PageNumber): undefined {
  store.free(page);
}

/** A root with one child is not needed. */
function lowered(store: Store, root: PageNumber): PageNumber {
  const content = contentOf(store, root);
  if ('entries' in content || content.children.length > 1) return root;
  store.free(root);
  return lowered(store, (content.children[0] as Child)[1]);
}

const placeOf = (children: readonly Child[], key: string): Child =>
  children.findLast(([first]) => first <= key) ?? (children[0] as Child);

const contentOf = (store: Store, page: PageNumber): Content => store.read(page) as unknown as Content;
