/**
 * The names of keys. Histories call them `k0`, `k1` …; Maelstrom, and so every program that is written for it, calls them
 * 0, 1 … as whole numbers, and in `kafka` as texts.
 */
import type { Json } from '../../harness/core/model/types.ts';

/** `k7` as `7`; another name stays what it is. */
export const textKey = (key: string): string => (/^k\d+$/.test(key) ? key.slice(1) : key);

export const numberKey = (key: string): Json => (/^k\d+$/.test(key) ? Number(key.slice(1)) : key);

/** Back from what a node says. */
export const keyFrom = (said: Json): string => (/^\d+$/.test(String(said)) ? `k${said}` : String(said));
