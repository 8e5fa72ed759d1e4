/** A recorded suite is one long flow, whose steps send fixed bytes. It holds secrets, so it stays in memory. */

import type { Call, Nanos } from '#harness/core/model/types';
import type { Mark } from '../../changes/rewind.ts';
import type { Change } from '../../changes/source.ts';
import type { Exchange } from '../../record/capture/exchange.ts';

/** A request of the suite, with what it did. */
export interface Captured {
  readonly exchange: Exchange;
  /** The state before it. */
  readonly mark: Mark;
  readonly calls: readonly Call[];
  /** When the application answered. Later calls are its clean-up, or a job. */
  readonly answeredAt: Nanos;
  readonly changes: readonly Change[];
  readonly hasChangedFiles?: boolean;
  /** What fixtures and background jobs have changed since the request before it. */
  readonly seeded: readonly Change[];
}

/** A value from an answer that a later request sends, such as a token or a new row's ID. A replay may get another one. */
export interface GivenValue {
  readonly value: string;
  /** The position of the request whose answer had it. */
  readonly producer: number;
  /** Where the answer had it, such as `cookie sid` or `json data.id`. */
  readonly place: string;
  /** A small number also occurs by chance. It counts only after one of these words, as in `/orders/7` or `order_id=7`. */
  readonly nouns?: ReadonlySet<string>;
}

/** `reset` is a fixture that empties tables. `idle` might have written, but did not. */
export type Role = 'write' | 'read' | 'refused' | 'reset' | 'idle';

export interface Recorded extends Captured {
  readonly position: number;
  /** Such as `POST /carts/:id/pay`. */
  readonly route: string;
  /** Its action: see `recordedStep`. */
  readonly step: string;
  readonly role: Role;
  /** The signatures of the writes that a faithful replay makes too. */
  readonly writes: readonly string[];
  /** The statements that the suite's reads or the background made too, by `statementOf`. */
  readonly incidental: ReadonlySet<string>;
  /** Its service also writes when it has no request, or another route was recorded with one of its writes. */
  readonly mayHaveJobs: boolean;
  readonly gives: readonly GivenValue[];
  readonly needs: readonly GivenValue[];
}
