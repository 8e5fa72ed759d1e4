/** What a user says about a table with a secondary index. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, MaintenanceHooks, WithHooks, WithSession } from '../parts/client.ts';
import { diskPromises, durationOrNone, flag, type Stated, survives, type WithDisk } from '../parts/promises.ts';
import type { WatchCall } from '../parts/watches/operation.ts';

/** The promises, operations and hooks of `index`. */
export interface IndexOptions extends WithHooks<IndexHooks>, WithDisk, Stated<typeof fields> {
  readonly client: IndexClient | HttpClient;
}

export type Range = { readonly from: number; readonly to: number };

export type IndexedRow = { readonly key: string; readonly value: number };

interface IndexClient extends WithSession {
  /** Inserts or updates the row `key`, with the number `input` in the indexed field. Several rows may have the same number. A key-value store should store `text` instead, which stands for the number and has up to 40 KB. */
  write(call: ContractCall<number> & { readonly text: string }): Promise<unknown>;
  /** Deletes the row `key`. */
  delete?(call: ContractCall): Promise<unknown>;
  /** Inserts or updates the rows `input`, each a `{ key, value }` with a different key, in one call. `texts` has the text for each key. */
  writeMany?(
    call: ContractCall<readonly IndexedRow[]> & { readonly texts: Readonly<Record<string, string>> },
  ): Promise<unknown>;
  /** Deletes the rows with the keys `input` in one call. Some may not exist. */
  deleteMany?(call: ContractCall<readonly string[]>): Promise<unknown>;
  /** Deletes all rows, and keeps the index. */
  clear?(call: ContractCall): Promise<unknown>;
  /** Writes the rows `input` in a transaction, and rolls it back. Nothing else runs meanwhile. */
  rollBack?(call: ContractCall<readonly IndexedRow[]>): Promise<unknown>;
  /** Returns the current number or text of the row `key` without using the index, or null if there is no such row. */
  read(call: ContractCall): Promise<number | string | null | undefined>;
  /** Returns the keys of all rows with the number `input`, from the index and in any order. There are at most 48 rows. Leave it out for a key-value store. */
  find?(call: ContractCall<number>): Promise<readonly string[] | null>;
  /** The same for the numbers from `input.from` to `input.to`, both inclusive. */
  range?(call: ContractCall<Range>): Promise<readonly string[] | null>;
  /** Watches all keys from the version `input` on, and passes their changes to `emit` until `signal` is aborted. The watch ends when the function does. Only `generated` calls it. */
  watch?(call: WatchCall<number | string>): Promise<unknown>;
}

interface IndexHooks {
  /** Builds the index again from the table, and returns when it is complete. The service may refuse or delay writes meanwhile. */
  rebuild?(call: ContractCall): Promise<unknown>;
  /** Compacts a key-value store, and returns when that is complete. This is another name for `rebuild`, so give only one of them. */
  compact?(call: ContractCall): Promise<unknown>;
  /** Administration that changes no value, by name, such as the granting of a permission. `generated` calls each at random, and it may fail. */
  maintain?: MaintenanceHooks[string] | MaintenanceHooks;
}

const fields = {
  /** How long the index may be behind the table: `'none'`, or a time such as `'2s'`. An index that lags has the service's `recoverWithin` to catch up after a crash. Required with `find`. */
  lag: durationOrNone.optional(),
  /** What an acknowledged write survives: `'nothing'`, a `'kill'`, or also a `'power-loss'`. The index then agrees with the table without help. */
  survives,
  ...diskPromises,
  /** A crash leaves all changes of a `writeMany` or a `deleteMany`, or none. */
  atomicBatches: flag.optional(),
  /** A search that succeeds is right also during a rebuild, and after an interrupted one. */
  searchableDuringRebuild: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;

/** A table without an index has none. */
export const lagOf = ({ lag = 0 }: Promises): number => lag;
