/**
 * Halves the memory of a history of transactions by storing equal values once. A completion repeats the writes of its
 * invocation, and transactions that are close in time read the same lists.
 */
import type { Json } from '../core/model/types.ts';

/** The number of recent steps that are remembered. A collision only loses a chance to share. */
const slots = 2 ** 14;

/** Returns a value that equals `value`, which it may modify: `input` itself if possible, or else one with shared steps. */
export type Share = (value: Json, input?: Json) => Json;

export function createSharing(): Share {
  let recent: (readonly Json[] | undefined)[] | undefined;
  const shareStep = (step: readonly Json[]): readonly Json[] => {
    recent ??= new Array(slots).fill(undefined);
    const slot = (Math.imul(Math.imul(hashOf(step[1]), 0x9e3779b1) ^ hashOf(step[2]), 0x85ebca6b) >>> 16) % slots;
    const known = recent[slot];
    if (known !== undefined && known[0] === step[0] && known[1] === step[1] && isSame(known[2], step[2])) return known;
    recent[slot] = step;
    return step;
  };
  return (value, input) => {
    if (!Array.isArray(value)) return value;
    for (let at = 0; at < value.length; at++) {
      const step: Json = value[at];
      if (!Array.isArray(step) || step.length !== 3) break;
      value[at] = shareStep(step);
    }
    return isSame(value, input) ? (input as Json) : value;
  };
}

/** Whether two values are identical, or are lists of identical elements. */
function isSame(a: Json | undefined, b: Json | undefined): boolean {
  if (!Array.isArray(a) || !Array.isArray(b)) return a === b;
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}

function hashOf(value: Json | undefined): number {
  if (typeof value === 'number') return value | 0;
  if (Array.isArray(value)) return -2 - value.length;
  if (typeof value !== 'string') return -1;
  let hash = 0;
  for (let at = Math.max(0, value.length - 8); at < value.length; at++) hash = (31 * hash + value.charCodeAt(at)) | 0;
  return hash;
}
