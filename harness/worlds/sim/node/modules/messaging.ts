/** Message channels within one process, and between its threads. The real ones deliver through the real event loop. */
import type { Handle, NodeProcess } from '../process.ts';

type Listener = (value: unknown) => void;

export type Transfer = readonly object[] | { readonly transfer?: readonly object[] } | undefined;

interface Message {
  readonly data: unknown;
  readonly ports: readonly MessagePort[];
}

const portKey = '\0port';

/** A copy of the value for another thread, in which the transferred ports remain themselves. */
export function transferred(value: unknown, transfer: Transfer): Message {
  const all: readonly object[] =
    (transfer && 'transfer' in transfer ? transfer.transfer : Array.isArray(transfer) && transfer) || [];
  const ports = all.filter((each) => each instanceof MessagePort);
  const clone = (plain: unknown): unknown =>
    structuredClone(plain, { transfer: all.filter((each) => each instanceof ArrayBuffer) });
  if (ports.length === 0) return { data: clone(value), ports };
  const marked = replaced(value, (each) =>
    each instanceof MessagePort ? { [portKey]: ports.indexOf(each) } : undefined,
  );
  return { data: replaced(clone(marked), (each) => ports[Reflect.get(each, portKey)]), ports };
}

/** Looks into lists and plain objects. */
function replaced(value: unknown, replacement: (each: object) => object | undefined): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => replaced(each, replacement));
  const entries = () => Object.entries(value).map(([key, each]) => [key, replaced(each, replacement)]);
  return replacement(value) ?? (value.constructor === Object ? Object.fromEntries(entries()) : value);
}

/** The part of `MessagePort` that `BroadcastChannel` shares. */
class Receiver extends EventTarget {
  protected handle: Handle;
  protected isClosed = false;
  #owner: NodeProcess;
  readonly #queue: Message[] = [];
  #isStarted = false;
  #onmessage: ((event: Event) => void) | null = null;

  constructor(owner: NodeProcess) {
    super();
    this.#owner = owner;
    this.handle = owner.createHandle('MessagePort');
    super.addEventListener('message', (event) => this.#onmessage?.(event));
  }

  /** Hands it to another thread, where it waits for a listener. */
  moveTo(owner: NodeProcess): void {
    this.handle.setActive(false);
    this.#owner = owner;
    this.#isStarted = false;
    this.handle = owner.createHandle('MessagePort');
  }

  get onmessage(): ((event: Event) => void) | null {
    return this.#onmessage;
  }

  set onmessage(listener) {
    this.#onmessage = listener;
    if (listener) this.start();
    else this.handle.setActive(false);
  }

  override addEventListener(...parameters: Parameters<EventTarget['addEventListener']>): void {
    super.addEventListener(...parameters);
    if (parameters[0] === 'message') this.start();
  }

  start(): void {
    this.handle.setActive(!this.isClosed);
    this.#isStarted = true;
    for (const _ of this.#queue) this.#deliverLater();
  }

  close(): void {
    this.isClosed = true;
    this.handle.setActive(false);
  }

  ref(): this {
    this.handle.ref();
    return this;
  }

  unref(): this {
    this.handle.unref();
    return this;
  }

  hasRef(): boolean {
    return this.handle.hasRef();
  }

  /** A thread can catch what `process.exit` throws, and go on. */
  protected hasOwnerEnded(): boolean {
    return this.#owner.hasEnded;
  }

  protected receive(message: Message): void {
    if (this.isClosed) return;
    this.#queue.push(message);
    if (this.#isStarted) this.#deliverLater();
  }

  protected takeMessage(): Message | undefined {
    const message = this.#queue.shift();
    for (const port of message?.ports ?? []) port.moveTo(this.#owner);
    return message;
  }

  /** Takes as long as an immediate, because schedulers use a channel in place of one. */
  protected later(action: () => void): void {
    this.#owner.builtin<typeof import('node:timers')>('timers').setImmediate(action);
  }

  #deliverLater(): void {
    this.later(() => {
      const next = this.takeMessage();
      if (next !== undefined) this.dispatchEvent(Object.assign(new Event('message'), next));
    });
  }
}

export class MessagePort extends Receiver {
  /** The bundler renames a class that refers to itself. */
  static override readonly name = 'MessagePort';
  #peer: MessagePort | undefined;
  readonly #listeners = new Map<Listener, (event: Event) => void>();

  static pair(owner: NodeProcess): { port1: MessagePort; port2: MessagePort } {
    const [port1, port2] = [new MessagePort(owner), new MessagePort(owner)];
    [port1.#peer, port2.#peer] = [port2, port1];
    return { port1, port2 };
  }

  static receiveNow(port: MessagePort): { message: unknown } | undefined {
    const next = port.takeMessage();
    return next && { message: next.data };
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    if (!this.hasOwnerEnded()) this.#peer?.receive(transferred(value, transfer));
  }

  override close(): void {
    const peer = this.#peer;
    this.#peer = undefined;
    if (this.isClosed) return;
    super.close();
    this.later(() => this.dispatchEvent(new Event('close')));
    peer?.later(() => peer.close());
  }

  on(type: string, listener: Listener, once = false): this {
    const adapter = (event: Event): void => {
      if (once) this.off(type, listener);
      listener(type === 'message' ? Reflect.get(event, 'data') : event);
    };
    this.#listeners.set(listener, adapter);
    this.addEventListener(type, adapter);
    return this;
  }

  addListener(type: string, listener: Listener): this {
    return this.on(type, listener);
  }

  once(type: string, listener: Listener): this {
    return this.on(type, listener, true);
  }

  off(type: string, listener: Listener): this {
    const adapter = this.#listeners.get(listener);
    if (adapter !== undefined) this.removeEventListener(type, adapter);
    this.#listeners.delete(listener);
    if (this.#listeners.size === 0 && this.onmessage === null) this.handle.setActive(false);
    return this;
  }

  removeListener(type: string, listener: Listener): this {
    return this.off(type, listener);
  }
}

/** By main thread. */
const openChannels = new WeakMap<NodeProcess, Set<Receiver>>();

export function createMessaging(owner: NodeProcess): Record<string, unknown> {
  const open = (openChannels.get(owner.main) ?? new Set()) as Set<BroadcastChannel>;
  openChannels.set(owner.main, open);

  class BroadcastChannel extends Receiver {
    readonly name: string;

    constructor(name: string) {
      super(owner);
      this.name = String(name);
      open.add(this);
      this.start();
    }

    postMessage(value: unknown): void {
      if (this.isClosed) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
      for (const other of open) if (other !== this && other.name === this.name) other.receive(transferred(value, []));
    }

    override close(): void {
      open.delete(this);
      super.close();
    }
  }

  class MessageChannel {
    constructor() {
      Object.assign(this, MessagePort.pair(owner));
    }
  }

  return { MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort: MessagePort.receiveNow };
}
