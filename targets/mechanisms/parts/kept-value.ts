/**
 * A small value that is written whole each time, by turns into two files: whatever a power failure leaves of one, the other has the value
 * before. It stands there twice, so that one flipped bit costs nothing.
 */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { durably } from './journal.ts';
import { sealTwice, unseal } from './sealed-records.ts';

export interface KeptValue {
  /** What was found; undefined where nothing was ever saved. */
  readonly found: Json | undefined;
  /** `durable` runs when this value, or a later one, would survive a power failure. */
  save(value: Json, durable: () => void): void;
}

export function openKeptValue(disk: Disk, name: string, ready: () => void): KeptValue {
  const files = [`${name}.0`, `${name}.1`] as const;
  const read = (file: string) => unseal(disk.read(file) ?? new Uint8Array(), { checksum: true, goOn: true });
  const newest = files.flatMap(read).sort(([a], [b]) => b - a)[0];
  let [number, value] = newest ?? [0, null];
  let waiting: (() => void)[] = [];
  let isWriting = false;

  const write = (): void => {
    isWriting = true;
    const served = waiting;
    waiting = [];
    const file = files[++number % 2] as string;
    disk.write(file, 0, sealTwice(number, value));
    disk.sync(
      file,
      durably(() => {
        isWriting = false;
        for (const durable of served) durable();
        if (!isWriting && waiting.length > 0) write();
      }),
    );
  };
  const save: KeptValue['save'] = (next, durable) => {
    value = next;
    waiting.push(durable);
    if (!isWriting) write();
  };

  for (const file of files) disk.append(file, new Uint8Array());
  // What an earlier process could not sync is read, and yet not on the disk until it is written again.
  disk.syncDirectory(durably(() => save(value, ready)));
  return { found: newest?.[1], save };
}
