/** A server refuses a certificate that is not valid yet, so the simulated clock must start late enough. */
import { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { maxOf } from '#harness/core/util/sorted';
import { epochMs } from '../../clock.ts';
import { type Layer, readEntry } from '../../linux/image/layer.ts';

/** A mount may be a whole project. */
const maxDepth = 3;
const maxBytes = 64 * 1024;
/** Clock faults set a node back by less. */
const marginMs = 3_600_000;

/** In milliseconds since 1970. Undefined if no mounted certificate is younger than the usual one. It never depends on today's date. */
export function startDateFor(mounts: readonly Layer[]): number | undefined {
  const starts = mounts
    .flatMap((layer) => certificatesIn(layer, '/', 0))
    .map(({ validFromDate }) => validFromDate.getTime());
  const latest = maxOf([0, ...starts]);
  return latest <= epochMs ? undefined : latest + marginMs;
}

function certificatesIn(layer: Layer, path: string, depth: number): X509Certificate[] {
  const entry = layer.find(path);
  if (entry?.data === undefined) {
    const names =
      entry === undefined || depth === maxDepth ? [] : layer.list(path).filter((name) => name !== 'node_modules');
    return names.flatMap((name) => certificatesIn(layer, posix.join(path, name), depth + 1));
  }
  if (entry.data.length > maxBytes || !/^\/$|\.(pem|crt|cer|cert)$/.test(path)) return [];
  try {
    return [new X509Certificate(readEntry(entry))];
  } catch {
    // A key, or another kind of file.
    return [];
  }
}
