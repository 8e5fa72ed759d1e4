/** Reads a zip archive in memory, as Playwright writes one for a HAR file with its bodies. */
import { inflateRawSync } from 'node:zlib';

/** By name, the function that unpacks each file. The offsets are those of the format's headers. @throws if it is damaged */
export function filesInZip(zip: Buffer, maxOutputLength: number): ReadonlyMap<string, () => Buffer> {
  const end = zip.lastIndexOf('PK\x05\x06');
  if (end < 0) throw new RangeError('it has no directory');
  const files = new Map<string, () => Buffer>();
  for (let at = zip.readUInt32LE(end + 16), left = zip.readUInt16LE(end + 10); left > 0; left--) {
    const isStored = zip.readUInt16LE(at + 10) === 0;
    const nameEnd = at + 46 + zip.readUInt16LE(at + 28);
    const header = zip.readUInt32LE(at + 42);
    const start = header + 30 + zip.readUInt16LE(header + 26) + zip.readUInt16LE(header + 28);
    const data = zip.subarray(start, start + zip.readUInt32LE(at + 20));
    files.set(zip.toString('utf8', at + 46, nameEnd), () =>
      isStored ? data : inflateRawSync(data, { maxOutputLength }),
    );
    at = nameEnd + zip.readUInt16LE(at + 30) + zip.readUInt16LE(at + 32);
  }
  return files;
}
