/**
 * A 64-bit hash of all events in a run, so that two runs can be compared without storing either. It uses two 32-bit
 * multiply-xor lanes and is not cryptographic.
 */
import type { Json, Nanos } from '../../core/model/types.ts';

export interface Fingerprint {
  /** `a`, `b` and `c` identify the participants and the payload. Only their low 32 bits are used. */
  fold(kind: EventCode, time: Nanos, a: number, b: number, c: number): void;
  hex(): string;
}

/** Receives each hashed event. Used to find where two runs diverge. */
export type Trace = (kind: EventCode, time: Nanos, a: number, b: number, c: number) => void;

/** The code under which each kind of event is hashed. */
export const eventCode = {
  deliver: 1,
  lose: 2,
  timer: 3,
  request: 4,
  reply: 5,
  settle: 6,
  sync: 7,
  life: 8,
  fault: 9,
  action: 10,
  note: 11,
  wake: 12,
} as const;

export type EventCode = (typeof eventCode)[keyof typeof eventCode];

export function createFingerprint(seed: number, trace?: Trace): Fingerprint {
  const plain = createHash(seed);
  if (trace === undefined) return plain;
  return {
    fold(kind, time, a, b, c) {
      trace(kind, time, a, b, c);
      plain.fold(kind, time, a, b, c);
    },
    hex: plain.hex,
  };
}

function createHash(seed: number): Fingerprint {
  let low = seed | 0;
  let high = Math.imul(seed | 0, 0x9e3779b1);
  return {
    fold(kind, time, a, b, c) {
      const high32 = (time / 0x1_0000_0000) | 0;
      let x = Math.imul(low ^ (time | 0), 0x85ebca6b);
      x = Math.imul(x ^ (x >>> 15) ^ a, 0xc2b2ae35);
      x = Math.imul(x ^ (x >>> 13) ^ c, 0x9e3779b1);
      let y = Math.imul(high ^ high32 ^ x, 0x27d4eb2f);
      y = Math.imul(y ^ (y >>> 16) ^ ((b << 8) | kind), 0x165667b1);
      low = x ^ (y >>> 11);
      high = y;
    },
    hex: () => hex32(high) + hex32(low),
  };
}

/** FNV-1a. */
export function checksumText(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}

/** FNV-1a. */
export function checksumBytes(bytes: Uint8Array): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ (bytes[i] as number), 0x01000193);
  return hash;
}

/** Hashes the entire value. Too slow for frequent events. */
export const checksumJson = (value: Json): number => checksumText(JSON.stringify(value) ?? '');

const hex32 = (value: number): string => (value >>> 0).toString(16).padStart(8, '0');
