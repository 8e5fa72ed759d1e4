/** What a user says about a stream processor. */
import { z } from 'zod';
import { type DurationText, parseDuration } from '../../../harness/core/util/duration.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import type { ContractCall, WithHooks } from '../parts/client.ts';
import { delivery } from '../parts/pipeline.ts';
import { diskPromises, duration, flag, nodeNames, type Survives, survives, type WithDisk } from '../parts/promises.ts';

/** The promises, operations and hooks of `stream`. */
export interface StreamOptions extends WithHooks<StreamHooks>, WithDisk {
  /** The nodes or services that hold the open windows, such as `['taskmanager']`. */
  readonly processors: readonly string[];
  /** The length of a window in event time. Windows are aligned to the Unix epoch, and exclude their end. A long one does not slow the test. */
  readonly window: DurationText;
  /** The distance between the starts of sliding windows. Leave it out for tumbling windows. */
  readonly slide?: DurationText;
  /** How far the watermark trails the newest event, or `'0s'`. An event that is at most this far behind must count. It is tested with half of it. */
  readonly lateness: DurationText;
  /** An event also counts if it is up to three windows later than that, by correcting the result. Otherwise it may count or not. */
  readonly correctsResults?: boolean;
  /** How often an acknowledged event counts, also if a processor fails. */
  readonly delivery: 'at-most-once' | 'at-least-once' | 'exactly-once';
  /** The real time from the event that closes a window until `results` has it. After a restart, `recoverWithin` of the service is added. */
  readonly emitsWithin: DurationText;
  /** The real time between automatic checkpoints, if there are any. Windows stay open for longer than this before a kill. */
  readonly checkpointInterval?: DurationText;
  /** What events and results survive on all nodes at once, including source and sink: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  readonly survives: Survives;
  readonly client: StreamClient | HttpClient;
}

interface StreamClient {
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

export const promises = z.object({
  processors: nodeNames,
  window: wholeMs,
  slide: wholeMs.optional(),
  lateness: z
    .string()
    .transform(parseDuration)
    .pipe(z.number().nonnegative())
    .describe("a duration with a unit, such as '30s' or '0s'"),
  correctsResults: flag.optional(),
  delivery,
  emitsWithin: duration,
  checkpointInterval: duration.optional(),
  survives,
  ...diskPromises,
});

export type Promises = z.output<typeof promises>;
