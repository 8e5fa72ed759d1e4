/**
 * Self-contained records: sequence number, length, JSON, and a checksum over all three. After a corrupt record, reading
 * resumes at the next intact one, whose number shows how many are missing. For chained records, which end at the first
 * corruption, see `records.ts`.
 */
import type { Json } from '#harness/core/model/types';
import { crc32, encode } from './records.ts';

const headerBytes = 12;
const decoder = new TextDecoder();

export function seal(number: number, value: Json): Uint8Array {
  const body = encode(JSON.stringify(value));
  const bytes = new Uint8Array(headerBytes + body.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(4, number);
  view.setUint32(8, body.length);
  bytes.set(body, headerBytes);
  view.setUint32(0, crc32(bytes.subarray(4)));
  return bytes;
}

/** Writes two copies so that one survives a flipped bit. A single corrupt last record would look like a torn write. */
export function sealTwice(number: number, value: Json): Uint8Array {
  const once = seal(number, value);
  const bytes = new Uint8Array(2 * once.length);
  bytes.set(once);
  bytes.set(once, once.length);
  return bytes;
}

export interface UnsealOptions {
  /** Whether to verify checksums. */
  readonly checksum: boolean;
  /** Whether to continue reading after a corrupt record. */
  readonly goOn: boolean;
}

/** Returns the readable records in file order. */
export function unseal(
  bytes: Uint8Array,
  { checksum, goOn }: UnsealOptions,
): (readonly [number: number, value: Json])[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const records: (readonly [number, Json])[] = [];
  for (let at = 0; at + headerBytes <= bytes.length;) {
    const end = at + headerBytes + view.getUint32(at + 8);
    const isIntact = end <= bytes.length && (!checksum || view.getUint32(at) === crc32(bytes.subarray(at + 4, end)));
    if (isIntact) records.push([view.getUint32(at + 4), decode(bytes.subarray(at + headerBytes, end))]);
    else if (!goOn) break;
    at = isIntact ? end : at + 1;
  }
  return records;
}

function decode(bytes: Uint8Array): Json {
  const text = decoder.decode(bytes);
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}
