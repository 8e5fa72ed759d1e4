/** What a user says about a service that saves its state in snapshots. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithHooks, WithSession } from '../parts/client.ts';
import { diskPromises, duration, flag, oneOf, type Stated, survives, type WithDisk } from '../parts/promises.ts';

/** The promises, operations and hooks of `snapshot`. */
export interface SnapshotOptions extends WithHooks<SnapshotHooks>, WithDisk, Stated<typeof fields> {
  readonly client: SnapshotClient | HttpClient;
}

export type Transfer = { readonly from: string; readonly to: string; readonly amount: number };

interface SnapshotClient extends WithSession {
  /** Moves `input.amount` from the account `input.from` to `input.to`. The accounts are `a0` to `a39`. Allow negative balances, or open each with at least 10,000. Opening balances are not overdrawn, so a long run ends when they are spent. */
  transfer(call: ContractCall<Transfer>): Promise<unknown>;
  /** Returns the current balances by account, all from one consistent state. An account that is left out has 0. */
  read(call: ContractCall): Promise<Readonly<Record<string, number | string>>>;
}

interface SnapshotHooks {
  /** Takes a snapshot of the whole service, and returns when it is complete. */
  snapshot?(call: ContractCall): Promise<unknown>;
  /** Goes back to the state that `snapshot` saved last, and returns when that is done. */
  restore?(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** What the saved state survives on all nodes at once: `'nothing'`, a `'kill'`, or also a `'power-loss'`. The service then starts without help. */
  survives,
  ...diskPromises,
  /** The acknowledged transfers that a crash or a stop may lose: `'nothing'` (there is a log too), those `'since-snapshot'`, or those of a time such as the last `'2s'`. Required, unless the state survives nothing. */
  loses: z
    .union([oneOf('nothing', 'since-snapshot'), duration])
    .describe("'nothing', 'since-snapshot', or a duration such as '2s'")
    .optional(),
  /** Matches the paths of the snapshot files in the data folder, such as `/\.rdb$/`. If one is damaged, the service refuses to work or uses an earlier one. It never starts empty. */
  detectsDamageIn: z
    .custom<RegExp>((value) => value instanceof RegExp && value.flags === '')
    .meta({ title: 'RegExp' })
    .transform(({ source }) => source)
    .describe('a regular expression without flags, such as /^snapshot-/')
    .optional(),
  /** With one damaged snapshot, the service still starts. */
  fallsBack: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
