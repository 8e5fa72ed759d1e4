/**
 * The name server of a simulated container (RFC 1035). It knows only the IPv4 addresses of the run's own names. Unlike
 * Docker's, it has no name for an address: Docker's would be that of the container, which differs in each run.
 */
import { ipBytes } from './addresses.ts';

const headerSize = 12;
const addressType = 1;
const internetClass = 1;
/** An authoritative answer of a server that offers recursion. */
const answerFlags = 0x8580;
const serverFailure = 2;
const noSuchName = 3;
const nameOfQuestion = 0xc000 + headerSize;
const secondsToLive = 600;

/** Returns undefined for a malformed query. @param resolve undefined if the server fails */
export function answerQuery(
  query: Buffer,
  resolve: ((name: string) => readonly string[]) | undefined,
): Buffer | undefined {
  const labels: string[] = [];
  let offset = headerSize;
  for (let length = query[offset++]; length; length = query[offset++]) {
    labels.push(query.toString('latin1', offset, offset + length));
    offset += length;
  }
  if (offset + 4 > query.length) return undefined;

  // A reverse lookup or one of a service record is no sign of a missing stub, so it must not reach `resolve`.
  const isHostName = labels.at(-1) !== 'arpa' && !labels[0]?.startsWith('_');
  const addresses = (isHostName ? resolve?.(labels.join('.')) : undefined) ?? [];
  const error = resolve === undefined ? serverFailure : noSuchName;
  const records = query.readUInt16BE(offset) === addressType ? addresses : [];
  return Buffer.concat([
    words(query.readUInt16BE(0), answerFlags + (addresses.length === 0 ? error : 0), 1, records.length, 0, 0),
    query.subarray(headerSize, offset + 4),
    ...records.flatMap((address) => [
      words(nameOfQuestion, addressType, internetClass, 0, secondsToLive, 4),
      ipBytes(address),
    ]),
  ]);
}

const words = (...values: readonly number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer).swap16();
