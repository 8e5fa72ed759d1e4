/**
 * A TCP connection with the interface of Node's native `TCP` class. The real `net.Socket` runs on it, so buffering,
 * half-open connections, the order of events and the errors are Node's own.
 */
import type { Cancel, Endpoint, Stream, StreamEvents } from '../../programs/machine.ts';
import { currentProcess, type NodeProcess } from '../process.ts';
import { describeEndpoint, localAddress, toIPv4, toIPv6 } from './addresses.ts';
import { freeParserOf } from './http.ts';
import { binding, errorNumber, type NativeRequest } from './internals.ts';
import { adoptNextTimers } from './timers.ts';
import { WritableHandle, type WriteRequest, type WriteResult } from './writable-handle.ts';

const { streamBaseState, kReadBytesOrError, kArrayBufferOffset, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } =
  binding('stream_wrap');

export class TcpHandle extends WritableHandle {
  /** Set by `net.Socket`. It returns the next buffer if the socket reads into buffers of its own. */
  onread: ((buffer?: ArrayBufferLike) => Uint8Array | undefined) | undefined;
  /** Set by `net.Socket`. */
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  readonly writeQueueSize = 0;

  #stream: Stream | undefined;
  #isIPv6 = false;
  #isConnected = false;
  #isReading = false;
  #isThrottled = false;
  #isClosed = false;
  #hasReadAll = false;
  /** What has arrived but has not been read: bytes, then the error number that ends them. */
  #unread: (Uint8Array | number)[] = [];
  #userBuffer: Uint8Array | undefined;
  /** The error number that the next write gets. */
  #failure = 0;
  /** Completes the connect or the write that is in progress. Node.js starts only one at a time. */
  #complete: ((status: number) => void) | undefined;
  readonly #forget: Cancel;

  constructor(owner: NodeProcess) {
    super(owner, 'TCPSocketWrap');
    this.#forget = owner.onDispose(() => freeParserOf(this));
  }

  /** Takes over a connection that a listener has accepted. */
  accept(stream: Stream, isIPv6: boolean): StreamEvents {
    this.#isIPv6 = isIPv6;
    this.#stream = stream;
    this.#isConnected = true;
    return this.#events();
  }

  connect(request: NativeRequest, address: string, port: number): number {
    const to = toIPv4(address);
    if (to === undefined) return errorNumber('ENETUNREACH');
    // If the host has several addresses, Node.js is about to start a timer that limits this attempt.
    if (request.oncomplete?.name.endsWith('afterConnectMultiple')) adoptNextTimers(this.owner);
    this.#begin((status) => request.oncomplete?.(status, this, request, status === 0, status === 0));
    const connected = (): void => {
      this.#isConnected = true;
      this.#finish(0);
    };
    const remote = { address: to === '0.0.0.0' ? '127.0.0.1' : to, port };
    this.#stream = this.owner.machine.connect(remote, { ...this.#events(), connected });
    return 0;
  }

  connect6(request: NativeRequest, address: string, port: number): number {
    return this.connect(request, address, port);
  }

  bind(address: string, port: number | undefined): number {
    if (port) this.owner.refuse('the option `localPort` of net.connect', 'Let the system choose the port.');
    return localAddress(this.owner.machine, address) === undefined ? errorNumber('EADDRNOTAVAIL') : 0;
  }

  bind6(address: string, port: number | undefined): number {
    return this.bind(address, port);
  }

  getsockname(result: object): number {
    return this.#describe(result, this.#stream?.local);
  }

  getpeername(result: object): number {
    return this.#describe(result, this.#isConnected ? this.#stream?.remote : undefined);
  }

  /** Small segments are never held back, so there is nothing to turn off. */
  setNoDelay(): number {
    return 0;
  }

  setKeepAlive(isEnabled: boolean, seconds: number): number {
    // Without a delay, Linux starts probing after two hours.
    this.#stream?.setKeepAlive(isEnabled ? (seconds || 7200) * 1e9 : undefined);
    return 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  readStart(): number {
    this.#isReading = true;
    this.#updateActivity();
    if (this.#unread.length > 0) this.owner.defer(0, () => this.#read());
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    this.#updateActivity();
    return 0;
  }

  writeBuffer(request: WriteRequest, bytes: Uint8Array): WriteResult {
    if (this.owner.hasEnded) this.#refuseReuse();
    streamBaseState[kBytesWritten] = bytes.length;
    streamBaseState[kLastWriteWasAsync] = 0;
    if (this.#failure !== 0) return this.#failure;
    this.bytesWritten += bytes.length;
    if (bytes.length === 0 || this.#stream?.write(bytes)) return 0;
    streamBaseState[kLastWriteWasAsync] = 1;
    if (kLastWriteErr !== undefined) streamBaseState[kLastWriteErr] = 0;
    const pending: NativeRequest = request ?? { writeStatus: null };
    this.#begin((status) => pending.oncomplete?.(status));
    return request === null ? pending : 0;
  }

  shutdown(request: NativeRequest): number {
    if (!this.#isConnected) return errorNumber('ENOTCONN');
    this.#stream?.end();
    this.owner.defer(0, () => request.oncomplete?.(0));
    return 0;
  }

  override close(done?: () => void): void {
    // Linux answers with RST if a socket is closed while it has unread data.
    this.#release(this.#unread.some((item) => typeof item !== 'number') ? 'reset' : 'close', done);
  }

  reset(done: () => void): number {
    this.#release('reset', done);
    return 0;
  }

  #release(how: 'close' | 'reset', done: (() => void) | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#isReading = false;
    this.#unread = [];
    this.#stream?.[how]();
    if (this.#complete !== undefined) this.owner.defer(0, () => this.#finish(errorNumber('ECANCELED')));
    // The socket frees its parser when it emits `close`, so the clean-up is needed until then.
    super.close(() => {
      this.#forget();
      done?.();
    });
  }

  #describe(result: object, endpoint: Endpoint | undefined): number {
    return describeEndpoint(result, endpoint && this.#isIPv6 ? toIPv6(endpoint) : endpoint);
  }

  #refuseReuse(): void {
    const current = currentProcess();
    if (current === this.owner) return;
    current?.refuse(
      'a connection that was opened in an earlier run',
      'Open connections inside the action or invariant that uses them, and close them there.',
    );
  }

  #events(): StreamEvents {
    return {
      data: (bytes) => this.#arrive(bytes),
      ended: () => this.#arrive(errorNumber('EOF')),
      drained: () => this.#finish(0),
      failed: (code) => {
        const wasConnected = this.#isConnected;
        this.#isConnected = false;
        this.#failure = errorNumber(code);
        if (this.#complete !== undefined) this.#finish(this.#failure);
        if (wasConnected) this.#arrive(this.#failure);
      },
    };
  }

  /** As in libuv, a pending request keeps the process alive even if its handle is not referenced. */
  #begin(callback: (status: number) => void): void {
    const pending = this.owner.createHandle('TCPRequest');
    pending.setActive(true);
    this.#complete = this.owner.bind((status) => {
      pending.setActive(false);
      callback(status);
    });
  }

  #finish(status: number): void {
    const complete = this.#complete;
    this.#complete = undefined;
    complete?.(status);
  }

  #arrive(item: Uint8Array | number): void {
    if (this.#isClosed || this.#hasReadAll) return;
    this.#unread.push(item);
    this.#read();
  }

  /** Delivers one item. Each takes an event of its own, so that the ticks of one run before the next arrives. */
  #read(): void {
    const item = this.#isReading ? this.#unread.shift() : undefined;
    if (item !== undefined) this.context.runInAsyncScope(this.#deliver, this, item);
    if (this.#isClosed) return;
    const hasBacklog = this.#unread.length > 0;
    if (hasBacklog && this.#isReading) this.owner.defer(0, () => this.#read());
    if (hasBacklog === this.#isThrottled) return;
    this.#isThrottled = hasBacklog;
    this.#stream?.setReading(!hasBacklog);
  }

  #deliver(item: Uint8Array | number): void {
    if (typeof item === 'number') {
      this.#hasReadAll = true;
      this.#unread = [];
      this.#updateActivity();
      streamBaseState[kReadBytesOrError] = item;
      this.onread?.();
      return;
    }
    const target = this.#userBuffer;
    const length = Math.min(item.length, target?.length ?? item.length);
    if (length < item.length) this.#unread.unshift(item.subarray(length));
    target?.set(item.subarray(0, length));
    this.bytesRead += length;
    streamBaseState[kReadBytesOrError] = length;
    streamBaseState[kArrayBufferOffset] = item.byteOffset;
    const next = this.onread?.(item.buffer);
    if (target !== undefined && next !== undefined) this.#userBuffer = next;
  }

  #updateActivity(): void {
    this.setActive(this.#isReading && !this.#hasReadAll);
  }
}
