/**
 * Records that stand each for itself: number, length, JSON, and a checksum over all of it. Where one is damaged, reading goes on at
 * the next one that is whole, and its number tells how many are missing between. `records.ts` has the other kind, a chain in which
 * nothing counts behind the first damage.
 */
import type { Json } from '../../../harness/core/model/types.ts';
import { crc32 } from './records.ts';

const header = 12;
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

export function seal(number: number, value: Json): Uint8Array {
  const body = encoder.encode(JSON.stringify(value));
  const bytes = new Uint8Array(header + body.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(4, number);
  view.setUint32(8, body.length);
  bytes.set(body, header);
  view.setUint32(0, crc32(bytes.subarray(4)));
  return bytes;
}

/** Where the last record is damaged nobody can tell it from one that a power failure took; of two in a row a flipped bit leaves one. */
export function sealTwice(number: number, value: Json): Uint8Array {
  const once = seal(number, value);
  const bytes = new Uint8Array(2 * once.length);
  bytes.set(once);
  bytes.set(once, once.length);
  return bytes;
}

export interface UnsealOptions {
  /** Without it whatever stands there is taken for what was written. */
  readonly checksum: boolean;
  /** Without it the first damage ends the reading. */
  readonly goOn: boolean;
}

/** In the order of the file. */
export function unseal(
  bytes: Uint8Array,
  { checksum, goOn }: UnsealOptions,
): (readonly [number: number, value: Json])[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const records: (readonly [number, Json])[] = [];
  for (let at = 0; at + header <= bytes.length; ) {
    const end = at + header + view.getUint32(at + 8);
    const whole = end <= bytes.length && (!checksum || view.getUint32(at) === crc32(bytes.subarray(at + 4, end)));
    if (whole) records.push([view.getUint32(at + 4), decode(bytes.subarray(at + header, end))]);
    else if (!goOn) break;
    at = whole ? end : at + 1;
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
