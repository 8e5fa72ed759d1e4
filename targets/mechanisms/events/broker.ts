/**
 * The broker: it keeps events in a durable log (`../log`), and delivers each until its consumer has handled it (at least once). Events of
 * one key go to one consumer, one after the other. A consumer that has lost its state gets all of them again (replay).
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { reference as logSettings } from '../log/log.ts';
import { openLog } from '../log/segments.ts';
import { field } from '../parts/fields.ts';
import type { KeptValue } from '../parts/kept-value.ts';
import { openKeptValue } from '../parts/kept-value.ts';
import type { Deliver, Event, Handled, Publish, Published, Subscribe } from './messages.ts';
import type { Settings } from './settings.ts';

/** How far a consumer has come. */
interface Cursor {
  readonly consumer: NodeId;
  readonly subscription: number;
  /** The log was read up to here; and what of that is not handled yet, by offset. */
  next: number;
  readonly waiting: Map<number, Event>;
}

type Committed = readonly (readonly [consumer: NodeId, subscription: number, offset: number])[];

/** All before it is handled. */
const committedOf = ({ next, waiting }: Cursor): number => waiting.keys().next().value ?? next;

export function createBroker(environment: Environment, consumers: readonly NodeId[], settings: Settings): Node {
  const { disk, network, timers, metrics } = environment;
  const cursors = new Map<NodeId, Cursor>();
  let commits: KeptValue | undefined;
  const log = openLog(disk, 'events', { ...logSettings, segmentRecords: 256 }, () => {
    const kept = openKeptValue(disk, 'commits', () => {
      commits = kept;
      for (const committed of (kept.found ?? []) as Committed) seek(...committed);
      again();
    });
  });

  const consumerOf = (key: string) => consumers[Number(key.slice(1)) % consumers.length];
  const deliver = ({ consumer, subscription }: Cursor, offset: number, event: Event): void =>
    network.send(consumer, { kind: 'deliver', subscription, offset, event } satisfies Deliver);
  const offer = (cursor: Cursor, offset: number, event: Event): void => {
    if (!settings.keepsOrder || firstOf(cursor, event.key)?.[0] === offset) deliver(cursor, offset, event);
  };
  const readOn = (cursor: Cursor): void => {
    for (let read = log.read(cursor.next); read.length > 0; read = log.read(cursor.next)) {
      for (const [offset, value] of read) {
        cursor.next = offset + 1;
        // Offsets that a restart has left unused have no key.
        const key = field(value, 'key');
        if (key === null || consumerOf(String(key)) !== cursor.consumer) continue;
        cursor.waiting.set(offset, value as Event);
        offer(cursor, offset, value as Event);
      }
    }
  };
  const seek = (consumer: NodeId, subscription: number, next: number): void => {
    const cursor = { consumer, subscription, next, waiting: new Map() };
    cursors.set(consumer, cursor);
    readOn(cursor);
  };
  const again = (): void => {
    const all = [...cursors.values()];
    for (const cursor of all) for (const [offset, event] of cursor.waiting) offer(cursor, offset, event);
    // Nothing waits for it: after a crash a few events are delivered once more.
    commits?.save(
      all.map((cursor) => [cursor.consumer, cursor.subscription, committedOf(cursor)]) satisfies Committed,
      () => {},
    );
    metrics.set('events_waiting', Math.max(0, ...all.map(({ waiting }) => waiting.size)));
    timers.set('again', settings.againMs * 1e6, again);
  };

  const publish = (producer: NodeId, { number, event }: Publish): void => {
    const tell = (upTo: number): void =>
      network.send(producer, { kind: 'published', number: upTo } satisfies Published);
    const newest = log.newestOf(producer) ?? 0;
    // A restarted producer begins with its first. The newest itself may still be on its way to the disk.
    if (number < newest) tell(newest - 1);
    log.append([event, producer, number], () => {
      tell(number);
      for (const cursor of cursors.values()) readOn(cursor);
    });
  };
  const handled = (cursor: Cursor, { offset }: Handled): void => {
    const event = cursor.waiting.get(offset);
    cursor.waiting.delete(offset);
    const next = event && firstOf(cursor, event.key);
    if (next !== undefined) deliver(cursor, ...next);
  };

  return {
    start() {},
    onMessage(from, body) {
      if (commits === undefined) return;
      const message = body as Publish | Subscribe | Handled;
      if (message.kind === 'publish') return publish(from, message);
      const cursor = cursors.get(from);
      if (cursor?.subscription !== message.subscription)
        seek(from, message.subscription, settings.replays || cursor === undefined ? 0 : committedOf(cursor));
      else if (message.kind === 'handled') handled(cursor, message);
    },
    onRequest() {},
    inspect: () => ({ role: 'broker', committed: [...cursors.values()].map(committedOf) }),
  };
}

function firstOf({ waiting }: Cursor, key: string): readonly [offset: number, event: Event] | undefined {
  for (const entry of waiting) if (entry[1].key === key) return entry;
  return undefined;
}
