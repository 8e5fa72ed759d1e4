/**
 * One direction of a TCP connection: segments, their order, flow control and retransmission with Linux's timeouts.
 *
 * Acknowledgements are not packets, which halves the number of events. A segment counts as acknowledged when it
 * arrives, unless the way back is cut.
 */
import type { Nanos } from '#harness/core/model/types';
import { type Alarm, createAlarm } from '../../scheduler.ts';
import type { ProgramHost } from '../host.ts';
import type { Internet } from './internet.ts';
import { Segment, type SegmentKind, toSegments } from './segment.ts';

const sendBufferSize = 256 * 1024;
/** How many bytes may be on their way or unread before the sender waits. */
const receiveWindow = 256 * 1024;

/** A connect fails after 127 s (`tcp_syn_retries`), and an open connection after about 15 minutes (`tcp_retries2`). */
const handshakeRetry = { firstTimeout: 1_000_000_000, retries: 6 };
const dataRetry = { firstTimeout: 200_000_000, retries: 15 };
const maxTimeout: Nanos = 120_000_000_000;

const noBytes = new Uint8Array(0);

export interface SenderEvents {
  /** Receives each segment once, in order. */
  deliver(kind: SegmentKind, bytes: Uint8Array): void;
  /** Whether the receiver still knows the connection. If not, it answers with RST. */
  isAccepted(kind: SegmentKind): boolean;
  drained(): void;
  timedOut(): void;
}

export class Sender {
  readonly from: ProgramHost;
  readonly to: ProgramHost;
  /** `write` has returned false, and `drained` has not followed yet. */
  isFull = false;
  /** See `Stream.setUserTimeout`. It is checked at each retransmission, and limits the wait for a closed window. */
  userTimeout: Nanos = Number.POSITIVE_INFINITY;
  private unacknowledgedSince: Nanos = 0;
  /** SYN has been sent, and not answered yet. */
  isConnecting = false;
  /** Sees the data of each new segment. If it returns true, that segment and all later ones wait for `release`. */
  tap: ((bytes: Uint8Array) => boolean) | undefined;
  private firstHeld: Segment | undefined;
  private readonly internet: Internet;
  private readonly events: SenderEvents;
  /** The writes of the current event, which become segments when it is over. */
  private writes: Uint8Array[] = [];
  /** From the oldest segment that is not both delivered and acknowledged. */
  private segments: Segment[] = [];
  /** How many of `segments` have been delivered, and how many have been sent. */
  private delivered = 0;
  private sent = 0;
  private buffered = 0;
  private unread = 0;
  private timeouts = 0;
  private alarm: Alarm | undefined;
  /** Armed while data waits for a peer that does not read. */
  private windowAlarm: Alarm | undefined;
  private isStopped = false;

  constructor(from: ProgramHost, to: ProgramHost, events: SenderEvents) {
    this.from = from;
    this.to = to;
    this.internet = from.kernel.internet;
    this.events = events;
  }

  /** Returns false if the send buffer is full. */
  write(bytes: Uint8Array): boolean {
    const { scheduler } = this.internet;
    if (this.writes.push(Buffer.from(bytes)) === 1) scheduler.at(scheduler.now, flush, this);
    this.buffered += bytes.length;
    this.isFull ||= this.buffered >= sendBufferSize;
    return !this.isFull;
  }

  /** Sends SYN. Everything else waits for `completeHandshake`. */
  startHandshake(): void {
    this.signal('syn');
    this.isConnecting = true;
    this.segments.push(new Segment(this, 'ack', noBytes));
  }

  completeHandshake(): void {
    this.isConnecting = false;
    const [first] = this.segments;
    if (first?.kind === 'syn') this.acknowledged(first);
    else this.sendNew();
  }

  /** Sends a segment without data, after all earlier writes. */
  signal(kind: SegmentKind): void {
    this.flush();
    this.segments.push(new Segment(this, kind, noBytes));
    this.sendNew();
  }

  /** The receiving program has read this many bytes, which opens the window. */
  consumed(count: number): void {
    this.unread -= count;
    this.sendNew();
  }

  release(): void {
    this.firstHeld = undefined;
    this.sendNew();
  }

  /** Whether everything has been acknowledged. */
  isIdle(): boolean {
    return this.segments.length === 0;
  }

  /** Sends nothing more. Segments that are on their way still arrive. */
  stop(): void {
    this.isStopped = true;
    this.windowAlarm?.cancel();
    this.alarm?.cancel();
  }

  /** Delivers the segments that are on their way now, so that a RST that was sent after them does not overtake them. */
  expedite(): void {
    for (const segment of this.segments) segment.hasArrived ||= segment.state === 'sent';
    this.deliverInOrder();
  }

  flush(): void {
    const { writes } = this;
    if (writes.length === 0) return;
    this.writes = [];
    for (const bytes of toSegments(writes, this.internet.random)) {
      const segment = new Segment(this, 'data', bytes);
      this.segments.push(segment);
      if (this.tap?.(bytes) === true) this.firstHeld ??= segment;
    }
    this.sendNew();
  }

  arrived(segment: Segment): void {
    if (!this.events.isAccepted(segment.kind)) {
      // If the RST is lost, a retransmission provokes another.
      this.lost(segment, 'lost');
      return;
    }
    segment.hasArrived = true;
    this.deliverInOrder();
    // Only its answer acknowledges a SYN.
    const isAcknowledged = segment.kind !== 'syn' && this.internet.isReachable(this.to, this.from);
    if (isAcknowledged) this.acknowledged(segment);
    else this.lost(segment, 'unconfirmed');
  }

  lost(segment: Segment, state: 'lost' | 'unconfirmed'): void {
    if (this.isStopped || segment.state === 'acknowledged') return;
    segment.state = state;
    this.alarm ??= createAlarm(this.internet.scheduler, () => this.retransmit());
    if (!this.alarm.armed()) this.alarm.set(segment.sentAt + this.timeout());
  }

  private acknowledged(segment: Segment): void {
    segment.state = 'acknowledged';
    const { segments } = this;
    if (this.timeouts > 0 || this.alarm?.armed()) {
      // Any acknowledgement tells the sender what is missing, as SACK does.
      this.timeouts = 0;
      this.alarm?.cancel();
      for (const other of segments) {
        if (other.state === 'unconfirmed') other.state = 'acknowledged';
        else if (other.state === 'lost') this.transmit(other);
      }
    }
    while (this.delivered > 0 && segments[0]?.state === 'acknowledged') {
      this.buffered -= (segments.shift() as Segment).bytes.length;
      this.delivered--;
      this.sent--;
    }
    this.sendNew();
    if (this.isFull && this.buffered <= sendBufferSize / 2) {
      this.isFull = false;
      this.events.drained();
    }
  }

  private deliverInOrder(): void {
    for (let next = this.segments[this.delivered]; next?.hasArrived; next = this.segments[this.delivered]) {
      this.delivered++;
      this.events.deliver(next.kind, next.bytes);
    }
  }

  /** After a timeout, only the oldest segment is sent until something is acknowledged. */
  private sendNew(): void {
    if (this.isConnecting) return;
    while (this.sent < this.segments.length && this.timeouts === 0 && this.unread < receiveWindow) {
      const segment = this.segments[this.sent] as Segment;
      if (segment === this.firstHeld) return;
      this.sent++;
      this.unread += segment.bytes.length;
      this.windowAlarm?.cancel();
      this.transmit(segment);
    }
    this.watchWindow();
  }

  setUserTimeout(timeout: Nanos): void {
    if (timeout === this.userTimeout) return;
    this.userTimeout = timeout;
    this.windowAlarm?.cancel();
    this.watchWindow();
  }

  /** Linux counts from its first probe of the window, which it sends after one retransmission timeout. */
  private watchWindow(): void {
    const isWaiting = this.sent < this.segments.length && this.unread >= receiveWindow;
    if (!isWaiting || this.isStopped || !Number.isFinite(this.userTimeout) || this.windowAlarm?.armed()) return;
    const { scheduler } = this.internet;
    this.windowAlarm ??= createAlarm(scheduler, () => this.events.timedOut());
    this.windowAlarm.set(scheduler.now + dataRetry.firstTimeout + this.userTimeout);
  }

  private transmit(segment: Segment): void {
    if (this.isStopped) return;
    segment.state = 'sent';
    segment.sentAt = this.internet.scheduler.now;
    if (segment.kind === 'data' || segment.kind === 'syn') this.internet.count(segment, segment.kind);
    this.internet.network.send(segment);
  }

  private retransmit(): void {
    const oldest = this.segments.find(({ state }) => state === 'lost' || state === 'unconfirmed');
    if (oldest === undefined) return;
    if (this.timeouts === 0) this.unacknowledgedSince = oldest.sentAt;
    const isOverdue = this.internet.scheduler.now - this.unacknowledgedSince >= this.userTimeout;
    if (++this.timeouts > this.retry().retries || isOverdue) this.events.timedOut();
    else this.transmit(oldest);
  }

  private retry(): typeof dataRetry {
    return this.segments[0]?.kind.startsWith('syn') ? handshakeRetry : dataRetry;
  }

  private timeout(): Nanos {
    return Math.min(maxTimeout, this.retry().firstTimeout * 2 ** this.timeouts);
  }
}

const flush = (sender: Sender): void => sender.flush();
