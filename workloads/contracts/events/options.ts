/** What a user says about producers, a broker and consumers. */
import { z } from 'zod';
import type { HttpClient } from '#harness/service/http/client';
import type { ContractCall, WithHooks, WithSession } from '../parts/client.ts';
import { dependency } from '../parts/dependency/dependency.ts';
import { delivery } from '../parts/pipeline.ts';
import { diskPromises, duration, flag, nodeNames, type Stated, survives, type WithDisk } from '../parts/promises.ts';

/** The promises, operations and hooks of `events`. */
export interface EventsOptions extends WithHooks<EventsHooks>, WithDisk, Stated<typeof fields> {
  readonly client: EventsClient | HttpClient;
}

interface EventsClient extends WithSession {
  /** Publishes an event about `key`. `input` is its ID, such as `event0001`. Late in a long run, it has nine digits. `text` is the ID with up to 40 KB of padding. */
  publish(call: ContractCall<string> & { readonly text: string }): Promise<unknown>;
  /** For a queue without `consumers`: removes the next event and returns its ID or text, or null if there is none. On one node, `crash-states` tests such a queue, and with `failsOver`, `generated` does. */
  take?(call: ContractCall): Promise<string | null | undefined>;
  /** Returns one item for each effect of all consumers, oldest first: the event's ID, or a row that contains it. Required without `dependency` or `take`. */
  effects?(call: ContractCall): Promise<readonly unknown[]>;
  /** Returns the events that the consumers gave up on, in the same form. They do not count as lost. */
  deadLetters?(call: ContractCall): Promise<readonly unknown[]>;
  /** Returns the changes in the producers' database, in the same form. Each must have its event and the other way round, as with an outbox. */
  committed?(call: ContractCall): Promise<readonly unknown[]>;
  /** Like `publish`, for an event that the producer accepts but no consumer can handle. */
  poison?(call: ContractCall<string>): Promise<unknown>;
}

interface EventsHooks {
  /** Discards the `effects`, and has the consumers handle all events again. If it is interrupted, it is called once more. */
  replay?(call: ContractCall): Promise<unknown>;
  /** Compacts the files of a queue on one node, and returns when that is complete. Only `crash-states` calls it. */
  compact?(call: ContractCall): Promise<unknown>;
}

const fields = {
  /** The nodes or services that handle the events, such as `['worker']`. Required without `take`. */
  consumers: nodeNames.optional(),
  /** The stub that a consumer calls with the ID of each event, such as `'mail'` or `'mail POST /send'`. Without `effects`, that call is the effect. */
  dependency: dependency.optional(),
  /** How often an acknowledged event takes effect, also if a consumer fails. Calls with the same `idempotencyKey` of the stub count once. */
  delivery,
  /** While events are waiting, the next one is handled within this time. Include the backoff, and the time to notice a dead consumer, but not its start. */
  deliversWithin: duration,
  /** What an acknowledged event survives on all nodes at once, including the broker: `'nothing'`, a `'kill'`, or also a `'power-loss'`. */
  survives,
  /** `delivery` holds even if the broker's replicas are paused or cut off, with clients on both sides, or crash as `survives` allows. */
  failsOver: flag.optional(),
  /** The longest time for which the nodes wait for a silent one before they go on without it. With `failsOver`, faults are shorter and longer than this. */
  electionTimeout: duration.optional(),
  ...diskPromises,
  /** The events of a key first take effect in the order in which one producer acknowledged them. */
  ordered: flag.optional(),
  /** An event that can never be handled does not block others. It comes from `poison`, or else `dependency` refuses one with HTTP 400. */
  skipsPoison: flag.optional(),
  /** A consumer that has lost its disk restores its `effects` without help. */
  rebuilds: flag.optional(),
};

export const promises = z.object(fields);
export type Promises = z.output<typeof promises>;
