/** One end of a TCP connection, as the kernel holds it. It keeps receiving while its process is paused. */
import type { Nanos } from '#harness/core/model/types';
import { eventCode } from '../../fingerprint.ts';
import type { Alarm } from '../../scheduler.ts';
import type { ProgramHost } from '../host.ts';
import type { Endpoint, Probes, Stream, StreamEvents } from '../machine.ts';
import type { Handle, ProgramProcess } from '../process.ts';
import { headerSize } from './internet.ts';
import { startKeepAlive } from './keep-alive.ts';
import type { SegmentKind } from './segment.ts';
import { Sender } from './sender.ts';

type Failure = Parameters<StreamEvents['failed']>[0];

/** The most that one `data` event carries, as in libuv. */
const maxReadSize = 64 * 1024;

export class Socket implements Stream, Handle {
  readonly host: ProgramHost;
  readonly local: Endpoint;
  readonly remote: Endpoint;
  readonly sender: Sender;
  peer: Socket = this;
  /** When the last segment arrived. */
  heardAt = 0;
  /** Receives the segments of the handshake. */
  onHandshake: (kind: SegmentKind) => void = () => {};
  /** Whether a SYN is to get no answer now, so that the peer sends it again. */
  dropsSyn: (() => boolean) | undefined;
  /** Called when this end will send no more data. */
  onFinished: ((how: 'ended' | 'gone') => void) | undefined;
  /** Undefined before the program has accepted the connection, and after it has closed it. */
  private events: StreamEvents | undefined;
  private process: ProgramProcess | undefined;
  private readonly inbox: Uint8Array[] = [];
  private isReading = true;
  private isNotifying = false;
  private fin: 'none' | 'received' | 'reported' = 'none';
  private hasEnded = false;
  private isClosed = false;
  /** The kernel has forgotten the connection, and answers its segments with RST. */
  private isGone = false;
  /** See `Internet.silencers`. */
  private isSilent = false;
  private failure: Failure | undefined;
  /** A write has met the failure, so it is reported even if nothing is being read. */
  private isFailureUrgent = false;
  private keepAlive: Alarm | undefined;

  constructor(host: ProgramHost, peerHost: ProgramHost, local: Endpoint, remote: Endpoint) {
    this.host = host;
    this.local = local;
    this.remote = remote;
    this.sender = new Sender(host, peerHost, {
      deliver: (kind, bytes) => this.peer.receive(kind, bytes),
      isAccepted: (kind) => this.peer.accepts(kind),
      drained: () => this.process?.post(() => this.events?.drained?.()),
      timedOut: () => this.fail('ETIMEDOUT'),
    });
  }

  /** Makes `process` the owner, whose end closes the socket. */
  adopt(process: ProgramProcess): void {
    this.process = process;
    process.handles.add(this);
  }

  /** Starts the events, including those for what has already arrived. */
  open(events: StreamEvents): void {
    if (this.isClosed) return;
    this.events = events;
    this.notify();
  }

  isOpen(): boolean {
    return !this.isClosed;
  }

  write(bytes: Uint8Array): boolean {
    if (this.isClosed || bytes.length === 0) return true;
    if (this.hasEnded) this.failure ??= 'EPIPE';
    if (this.failure === undefined) return this.sender.write(bytes);
    this.isFailureUrgent = true;
    this.notify();
    return true;
  }

  setReading(isReading: boolean): void {
    this.isReading = isReading;
    this.notify();
  }

  setKeepAlive(idle: Nanos | undefined, probes?: Probes): void {
    this.keepAlive?.cancel();
    if (idle === undefined || this.isClosed || this.isGone) return;
    this.keepAlive = startKeepAlive(this, idle, probes);
  }

  setUserTimeout(timeout: Nanos | undefined): void {
    this.sender.setUserTimeout(timeout ?? Number.POSITIVE_INFINITY);
  }

  end(): void {
    if (this.hasEnded || this.isGone) return;
    this.hasEnded = true;
    this.sender.signal('fin');
    this.onFinished?.('ended');
  }

  close(): void {
    // Linux resets a connection that is closed with unread data.
    if (this.inbox.length > 0) this.reset();
    else if (this.sender.isConnecting) this.forget();
    else this.end();
    this.release();
  }

  reset(): void {
    if (!this.isGone) {
      this.sender.flush();
      this.sendReset();
    }
    this.vanish();
  }

  vanish(): void {
    this.forget();
    this.release();
  }

  /** Ends the connection on this side, and tells the program once it has read what arrived before. */
  fail(failure: Failure): void {
    if (this.isGone) return;
    this.host.kernel.journal.note(eventCode.lose, this.host, `${failure} on a connection to ${this.peerName()}`);
    this.forget();
    this.failure = failure;
    this.isFailureUrgent = this.sender.isFull;
    this.notify();
  }

  /** Whether the kernel still has the connection. */
  isConnected(): boolean {
    return !this.isGone;
  }

  /** Resets the connection from outside, so that both programs see an error. */
  abort(): void {
    if (this.isGone) return;
    this.sendReset();
    this.wasReset();
  }

  /** Handles a RST. */
  wasReset(): void {
    if (this.sender.isConnecting) this.fail('ECONNREFUSED');
    else this.fail(this.fin === 'none' ? 'ECONNRESET' : 'EPIPE');
  }

  /** A RST is not retransmitted. */
  sendReset(): void {
    const { internet, scheduler } = this.host.kernel;
    const { peer } = this;
    internet.network.send({
      from: this.host.index,
      to: peer.host.index,
      sentAt: scheduler.now,
      body: null,
      size: headerSize,
      sender: this.sender,
      arrive: () => {
        this.sender.expedite();
        peer.wasReset();
      },
      lose() {},
    });
  }

  private accepts(kind: SegmentKind): boolean {
    const { resetters } = this.host.kernel.internet;
    if (this.isGone) this.sendReset();
    else if (kind === 'syn' && this.dropsSyn?.()) return false;
    else if (kind === 'data' && resetters.size > 0) {
      if ([...resetters].some((resets) => resets(this.peer.host, this.host))) this.abort();
    }
    return !this.isGone;
  }

  private receive(kind: SegmentKind, bytes: Uint8Array): void {
    if (this.isGone) return;
    const { internet, journal, scheduler } = this.host.kernel;
    this.heardAt = scheduler.now;
    if (kind === 'data' && internet.silencers.size > 0 && !this.isClosed) {
      this.isSilent ||= [...internet.silencers].some((silences) => silences(this));
    }
    if (this.isSilent) return;
    if (kind !== 'data') {
      journal.note(eventCode.deliver, this.host, `received ${kind.toUpperCase()} from ${this.peerName()}`);
      if (kind === 'fin') this.fin = 'received';
      else this.onHandshake(kind);
    } else if (this.isClosed) this.reset();
    else {
      journal.received(this.host, this.peer.host, this.remote.port, bytes);
      this.inbox.push(bytes);
      for (const listener of internet.dataListeners) listener(this.peer.host.id, this.host.id);
    }
    this.notify();
  }

  private peerName(): string {
    return `${this.peer.host.id}:${this.remote.port}`;
  }

  private forget(): void {
    this.isGone = true;
    this.sender.stop();
    this.onFinished?.('gone');
    this.keepAlive?.cancel();
  }

  private release(): void {
    this.isClosed = true;
    this.events = undefined;
    // A peer that waits for the window must get to send again, or it would never learn that this end is gone.
    for (const { length } of this.inbox.splice(0)) this.peer.sender.consumed(length);
    this.keepAlive?.cancel();
    this.process?.handles.delete(this);
  }

  /** What the program is to be told next. After FIN, most learn of a failure only by writing. */
  private pending(): 'data' | 'ended' | 'failed' | undefined {
    if (this.isReading && this.inbox.length > 0) return 'data';
    if (this.isReading && this.fin === 'received') return 'ended';
    if (this.failure === undefined) return undefined;
    const isNext = this.fin === 'none' || (this.fin === 'reported' && this.events?.watchesLateReset === true);
    return this.isFailureUrgent || (this.inbox.length === 0 && isNext) ? 'failed' : undefined;
  }

  private notify(): void {
    if (this.isNotifying || this.events === undefined || this.pending() === undefined) return;
    this.isNotifying = true;
    this.process?.post(this.report);
  }

  private readonly report = (): void => {
    this.isNotifying = false;
    const { events } = this;
    const pending = this.pending();
    if (events === undefined || pending === undefined) return;
    if (pending === 'failed') {
      this.release();
      events.failed(this.failure as Failure);
    } else if (pending === 'ended') {
      this.fin = 'reported';
      this.notify();
      events.ended();
    } else {
      const bytes = this.read();
      this.notify();
      events.data(bytes);
    }
  };

  private read(): Uint8Array {
    const { inbox } = this;
    let count = 1;
    let size = (inbox[0] as Uint8Array).length;
    for (; count < inbox.length && size + (inbox[count] as Uint8Array).length <= maxReadSize; count++) {
      size += (inbox[count] as Uint8Array).length;
    }
    this.peer.sender.consumed(size);
    return count === 1 ? (inbox.shift() as Uint8Array) : Buffer.concat(inbox.splice(0, count));
  }
}
