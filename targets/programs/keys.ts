/** Translates key names. Histories use `k0`, `k1` and so on. Maelstrom uses integers, or strings of digits in `kafka`. */
import type { Json } from '../../harness/core/model/types.ts';

/** Turns `k7` into `"7"`. Other names are unchanged. */
export const textKey = (key: string): string => (/^k\d+$/.test(key) ? key.slice(1) : key);

/** Turns `k7` into `7`. Other names are unchanged. */
export const numberKey = (key: string): Json => (/^k\d+$/.test(key) ? Number(key.slice(1)) : key);

/** Turns a key from a node's response back into its name in the history. */
export const keyFrom = (key: Json): string => (/^\d+$/.test(String(key)) ? `k${key}` : String(key));
