/** The addresses that get a breakpoint. They are chosen at each start of a node among hundreds of thousands, so none gets an object. */
import type { ProgramFile } from '#harness/core/model/world';
import { pageSize } from '../x86-64.ts';
import { functionsOf } from './functions.ts';

export interface WatchedSites {
  /** Distinct, and in ascending order. */
  readonly addresses: Uint32Array;
  /** The size of the pages that have any. */
  readonly bytes: number;
  /** @param flags 1 for each address that was reached */
  functionsAt(flags: Uint8Array): number[];
}

/** Two lists of the same length, in ascending order of the addresses. Several functions may share one. */
interface Sites {
  readonly addresses: Uint32Array;
  readonly functions: Uint32Array;
}

const noFlag = -1;

export function sitesToWatch(program: ProgramFile, reached: ReadonlySet<number>): WatchedSites {
  const all = sitesOf(program);
  const addresses = new Uint32Array(all.addresses.length);
  const flagOfSite = new Int32Array(all.addresses.length).fill(noFlag);
  let count = 0;
  let pages = 0;
  let last = -pageSize;
  for (let site = 0; site < all.addresses.length; site++) {
    if (reached.has(all.functions[site] as number)) continue;
    const address = all.addresses[site] as number;
    if (Math.floor(address / pageSize) !== Math.floor(last / pageSize)) pages++;
    if (address !== last) addresses[count++] = address;
    last = address;
    flagOfSite[site] = count - 1;
  }
  return {
    addresses: addresses.slice(0, count),
    bytes: pages * pageSize,
    functionsAt: (flags) => [...all.functions.filter((_, site) => flags[flagOfSite[site] as number] === 1)],
  };
}

const known = new WeakMap<object, Sites>();

function sitesOf(program: ProgramFile): Sites {
  const { functions } = functionsOf(program);
  return known.getOrInsertComputed(functions, () => {
    const pairs = functions
      .flatMap(({ sites }, number) => sites.map((address) => ({ address, number })))
      .sort((a, b) => a.address - b.address);
    return {
      addresses: Uint32Array.from(pairs, ({ address }) => address),
      functions: Uint32Array.from(pairs, ({ number }) => number),
    };
  });
}
