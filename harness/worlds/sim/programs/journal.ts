/** Adds the events of a run to its hash, and describes them for a listener that compares two runs. */
import type { Nanos, NodeId } from '#harness/core/model/types';
import { clientsId } from '#harness/core/model/world';
import { checksumBytes, checksumText, type EventCode, eventCode, type Fingerprint } from '../fingerprint.ts';
import type { Scheduler } from '../scheduler.ts';

/** One hashed event. Two runs with the same events have the same hash. */
export interface SimEvent {
  /** Nanoseconds since boot, which is earlier than the start of the run's clock. */
  readonly at: Nanos;
  readonly node: NodeId;
  /** For example `received 14 bytes from redis:6379`. */
  readonly what: string;
  /** The bytes that were received. */
  readonly bytes?: Uint8Array;
}

interface Place {
  readonly id: NodeId;
  readonly index: number;
}

export interface Journal {
  /** For rare events. The text is hashed. */
  note(code: EventCode, at: Place, what: string): void;
  timer(at: Place): void;
  received(at: Place, from: Place, port: number, bytes: Uint8Array): void;
  /** Hashes how an operation has ended, in place of the bytes that its client has exchanged. */
  completed(at: Place, index: number, completion: string): void;
}

/** @param hashesClientBytes if not, only their number counts */
export const createJournal = (
  scheduler: Scheduler,
  fingerprint: Fingerprint,
  listener: ((event: SimEvent) => void) | undefined,
  hashesClientBytes: boolean,
): Journal => ({
  note(code, { id, index }, what) {
    fingerprint.fold(code, scheduler.now, index, 0, checksumText(what));
    listener?.({ at: scheduler.now, node: id, what });
  },
  timer({ id, index }) {
    fingerprint.fold(eventCode.timer, scheduler.now, index, 0, 0);
    listener?.({ at: scheduler.now, node: id, what: 'a timer fired' });
  },
  received({ id, index }, from, port, bytes) {
    const isHashed = hashesClientBytes || (id !== clientsId && from.id !== clientsId);
    const content = isHashed ? checksumBytes(bytes) : bytes.length;
    fingerprint.fold(eventCode.deliver, scheduler.now, index, (port << 8) | from.index, content);
    listener?.({
      at: scheduler.now,
      node: id,
      what: `received ${bytes.length} bytes from ${from.id}:${port}`,
      ...(isHashed && { bytes: Uint8Array.from(bytes) }),
    });
  },
  completed({ id, index }, operation, completion) {
    fingerprint.fold(eventCode.settle, scheduler.now, index, 0, checksumText(completion));
    listener?.({
      at: scheduler.now,
      node: id,
      what: `the result of operation ${operation}`,
      bytes: Buffer.from(completion),
    });
  },
});
