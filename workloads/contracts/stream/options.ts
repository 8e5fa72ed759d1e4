/** What a user says about a stream processor. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithHooks, WithSession } from '../parts/client.ts';
import { delivery } from '../parts/pipeline.ts';
import {
  diskPromises,
  duration,
  durationOrZero,
  flag,
  nodeNames,
  type Stated,
  survives,
  type WithDisk,
} from '../parts/promises.ts';

/** The promises, operations and hooks of `stream`. */
export interface StreamOptions extends WithHooks<StreamHooks>, WithDisk, Stated<typeof fields> {
  readonly client: StreamClient | HttpClient;
}

interface StreamClient extends WithSession {
  /** Adds an event of `key` to the source. `time` is in milliseconds since the Unix epoch. Events with the `amount` 0 advance the watermark. */
  emit(call: ContractCall<{ time: number; amount: number }>): Promise<unknown>;
  /** Returns the latest sum of each window, with `start` in milliseconds. Leave `key` out if a sum covers all keys. Rows for the same window are added up. */
  results(call: ContractCall): Promise<readonly { key?: string; start: number; sum: number }[]>;
}

interface StreamHooks {
  /** Takes a checkpoint, and returns when it is complete. */
  checkpoint?(call: ContractCall): Promise<unknown>;
}

const wholeMs = duration
  .refine((nanos) => nanos % 1e6 === 0)
  .describe("a duration in whole milliseconds, such as '1m'");

const fields = {
  /** The nodes or services that hold the open windows, such as `['taskmanager']`. */
  processors: nodeNames,
  /** The length of a window in event time. Windows are aligned to the Unix epoch, and exclude their end. A long one does not slow the test. */
  window: wholeMs,
  /** The distance between the starts of sliding windows. Leave it out for tumbling windows. */
  slide: wholeMs.optional(),
  /** How far the watermark trails the newest event, or `'0s'`. An event that is at most this far behind must count. It is tested with half of it. */
  lateness: durationOrZero.describe("a duration with a unit, such as '30s' or '0s'"),
  /** An event also counts if it is up to three windows later than that, by correcting the result. Otherwise it may count or not. */
  correctsResults: flag.optional(),
  /** How often an acknowledged event counts, also if a processor fails. */
  delivery,
  /** The real time from the event that closes a window until `results` has it. After a restart, `recoverWithin` of the service is added. */
  emitsWithin: duration,
  /** The real time between automatic checkpoints, if there are any. Windows stay open for longer than this before a kill. */
  checkpointInterval: duration.optional(),
  /** What events and results survive on all nodes at once, including source and sink: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  survives,
  ...diskPromises,
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
