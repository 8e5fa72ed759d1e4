/** What the log comes to: a row for each key, and a checksum over all of them, whatever their order. */
import type { Json } from '../../../harness/core/model/types.ts';
import { hashNumber } from '../parts/hash.ts';
import { encodeJson } from '../parts/records.ts';
import type { Entry } from './messages.ts';

export interface Table {
  /** How much of the log was performed. */
  readonly position: number;
  /** The checksum at the newest positions; undefined for those of long ago. */
  checksumAt(position: number): number | undefined;
  read(key: string): Json;
  perform(entry: Entry): void;
  clear(): void;
}

/** So many positions a replica may be behind and still be compared. */
const remembered = 1024;

export function createTable(): Table {
  const rows = new Map<string, Json>();
  const checksums = new Map<number, number>([[0, 0]]);
  let position = 0;
  let checksum = 0;

  return {
    get position() {
      return position;
    },
    checksumAt: (asked) => checksums.get(asked),
    read: (key) => rows.get(key) ?? null,
    perform({ command }) {
      if (command !== null) {
        const { key, action, value } = command;
        const before = rows.get(key);
        const after = action === 'write' ? value : [...((before as readonly Json[] | undefined) ?? []), value];
        rows.set(key, after);
        checksum ^= (before === undefined ? 0 : checksumOf(key, before)) ^ checksumOf(key, after);
      }
      position++;
      checksums.set(position, checksum);
      checksums.delete(position - remembered);
    },
    clear() {
      rows.clear();
      checksums.clear();
      checksums.set(0, 0);
      position = 0;
      checksum = 0;
    },
  };
}

/** Mixed, since a CRC is linear: two rows that are wrong in the same way would cancel each other out. */
const checksumOf = (key: string, row: Json): number => hashNumber(encodeJson([key, row]).checksum);
