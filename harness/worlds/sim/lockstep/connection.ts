/** Joins one simulated TCP stream to the server's socket, with back-pressure in both directions. */
import type { Stream, StreamEvents } from '../programs/machine.ts';
import { type Addon, connectionFlag, type Handle, type ServerEvent } from './addon.ts';

/** What a connection needs from its server. */
export interface ConnectionOwner {
  readonly addon: Addon;
  readonly handle: Handle;
  /** The connections whose input did not fit into the server's buffer. */
  readonly backlogged: Set<Connection>;
  step(): void;
}

export class Connection implements StreamEvents {
  private readonly owner: ConnectionOwner;
  private readonly file: number;
  private readonly stream: Stream;
  private readonly backlog: Uint8Array[] = [];
  private flags = 0;
  private hasPeerEnded = false;

  constructor(owner: ConnectionOwner, file: number, stream: Stream) {
    this.owner = owner;
    this.file = file;
    this.stream = stream;
  }

  data(bytes: Uint8Array): void {
    const { addon, handle, backlogged } = this.owner;
    const taken = this.backlog.length === 0 ? addon.deliver(handle, this.file, bytes) : 0;
    if (taken < bytes.length) {
      this.backlog.push(Uint8Array.from(bytes.subarray(taken)));
      backlogged.add(this);
      this.stream.setReading(false);
    }
    this.owner.step();
  }

  ended(): void {
    this.hasPeerEnded = true;
    if (this.backlog.length === 0) this.setFlags(this.flags | connectionFlag.ended);
    this.owner.step();
  }

  drained(): void {
    this.setFlags(this.flags & ~connectionFlag.congested);
    this.owner.step();
  }

  failed(): void {
    this.owner.backlogged.delete(this);
    this.setFlags(this.flags | connectionFlag.reset);
    this.owner.step();
  }

  /** Returns true if the server has new input. */
  deliverBacklog(): boolean {
    const { addon, handle, backlogged } = this.owner;
    const bytes = this.backlog[0] as Uint8Array;
    const taken = addon.deliver(handle, this.file, bytes);
    if (taken < bytes.length) this.backlog[0] = bytes.subarray(taken);
    else this.backlog.shift();
    if (this.backlog.length === 0) {
      backlogged.delete(this);
      this.stream.setReading(true);
      if (this.hasPeerEnded) this.setFlags(this.flags | connectionFlag.ended);
    }
    return taken > 0;
  }

  /** Carries out what the server did to its socket. */
  apply({ kind, value, bytes }: ServerEvent): void {
    if (kind === 'closed') this.owner.backlogged.delete(this);
    if (this.flags & connectionFlag.reset) return;
    if (kind === 'data') {
      if (!this.stream.write(bytes)) this.setFlags(this.flags | connectionFlag.congested);
    } else if (kind === 'keep-alive') this.stream.setKeepAlive(value === 0 ? undefined : value * 1e9);
    else if (kind === 'ended') this.stream.end();
    else if (value === 1) this.stream.reset();
    else this.stream.close();
  }

  private setFlags(flags: number): void {
    this.flags = flags;
    this.owner.addon.setFlags(this.owner.handle, this.file, flags);
  }
}
