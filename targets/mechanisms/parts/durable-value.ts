/**
 * A small durable value. Each save rewrites one of two files in turn, so if a power failure tears one, the other still
 * has the previous value. Each file holds two copies, to tolerate a flipped bit.
 */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { durably } from './journal.ts';
import { sealTwice, unseal } from './sealed-records.ts';

export interface DurableValue {
  /** The recovered value, or undefined if none was ever saved. */
  readonly found: Json | undefined;
  /** Calls `durable` once this value, or a later one, would survive a power failure. */
  save(value: Json, durable: () => void): void;
}

export function openDurableValue(disk: Disk, name: string, ready: () => void): DurableValue {
  const files = [`${name}.0`, `${name}.1`] as const;
  const read = (file: string) => unseal(disk.read(file) ?? new Uint8Array(), { checksum: true, goOn: true });
  const newest = files.flatMap(read).sort(([a], [b]) => b - a)[0];
  let [number, value] = newest ?? [0, null];
  let waiting: (() => void)[] = [];
  let isWriting = false;

  const write = (): void => {
    isWriting = true;
    const callbacks = waiting;
    waiting = [];
    const file = files[++number % 2] as string;
    disk.write(file, 0, sealTwice(number, value));
    disk.sync(
      file,
      durably(() => {
        isWriting = false;
        for (const durable of callbacks) durable();
        if (!isWriting && waiting.length > 0) write();
      }),
    );
  };
  const save: DurableValue['save'] = (next, durable) => {
    value = next;
    waiting.push(durable);
    if (!isWriting) write();
  };

  for (const file of files) disk.append(file, new Uint8Array());
  // Save again: a value that the previous process failed to sync is readable, but not durable until it is rewritten.
  disk.syncDirectory(durably(() => save(value, ready)));
  return { found: newest?.[1], save };
}
