/** The simulator's end of the mailbox of one kernel. */
import { assert } from '#harness/core/util/errors';
import { Errno, roundUp } from '../abi.ts';
import { Halt } from '../halts.ts';
import type { Addon, Handle, KernelTools } from './addon.ts';
import { type CommandType, commandTypes, haltReasons, type Notice, noticeTypes, type Values } from './protocol.ts';

const headerSize = 56;
const valueCount = 6;
const tick = -2;
const noBytes = Buffer.alloc(0);
const commandCodes = new Map(commandTypes.map((type, code) => [type, code]));

/** Shared by all kernels, since one runs at a time. Its size is that in `mailbox.h`. */
const notices = Buffer.allocUnsafeSlow(8 * 2 ** 20);
const forks = Buffer.alloc(4096);
const noticeView = new DataView(notices.buffer);

export class Link {
  readonly addon: Addon;
  private readonly kernel: Handle;
  private readonly onNotice: (notice: Notice) => void;
  private readonly onTick: () => void;
  private commands = Buffer.alloc(2 ** 16);
  private view = new DataView(this.commands.buffer);
  private size = 0;

  /**
   * Starts a kernel. `onNotice` gets the notices that need no answer.
   *
   * @param onTick is called at intervals of real time, so it must not affect the simulation
   */
  constructor({ addon, kernelPath }: KernelTools, onNotice: (notice: Notice) => void, onTick = (): void => {}) {
    this.addon = addon;
    this.kernel = addon.launch(Buffer.from(`${kernelPath}\0`));
    this.onNotice = onNotice;
    this.onTick = onTick;
  }

  /** Adds a command to the next exchange. */
  add(type: CommandType, values: readonly number[] = [], bytes: Uint8Array = noBytes): void {
    const start = this.size;
    this.size += headerSize + roundUp(bytes.length, 8);
    if (this.size > this.commands.length) {
      this.commands = Buffer.concat([this.commands], 2 * this.size);
      this.view = new DataView(this.commands.buffer, this.commands.byteOffset);
    }
    const { view } = this;
    view.setUint32(start, commandCodes.get(type) as number, true);
    view.setUint32(start + 4, bytes.length, true);
    for (let i = 0; i < valueCount; i++) {
      const value = values[i] ?? 0;
      view.setUint32(start + 8 + 8 * i, value >>> 0, true);
      view.setInt32(start + 12 + 8 * i, Math.floor(value / 2 ** 32), true);
    }
    if (bytes.length > 0) this.commands.set(bytes, start + headerSize);
  }

  /**
   * Sends the commands, and lets the kernel run until it needs an answer. Returns its question.
   *
   * @throws Halt if the kernel cannot go on
   */
  exchange(): Notice {
    let end = this.addon.exchange(this.kernel, this.commands, this.size, notices);
    this.size = 0;
    for (; end === tick; end = this.addon.exchange(this.kernel, this.commands, 0, notices)) this.onTick();
    if (end < 0) throw new Halt('killed');
    for (let offset = 0; ;) {
      const notice = noticeAt(offset);
      const { type, values, bytes } = notice;
      if (type === 'halt') throw new Halt(haltReasons[values[0]] ?? 'fault', values[1], values[2], `${bytes}`);
      offset += headerSize + roundUp(bytes.length, 8);
      if (offset >= end) return notice;
      this.onNotice(notice);
    }
  }

  /**
   * Carries out a command in the process whose call is being answered.
   *
   * @throws Errno if it fails
   */
  perform(type: CommandType, values?: readonly number[], bytes?: Uint8Array): Notice {
    this.add(type, values, bytes);
    const result = this.exchange();
    assert(result.type === 'result', `the kernel answered ${type} with ${result.type}`);
    if (result.values[0] < 0) throw new Errno(-result.values[0]);
    return result;
  }

  /** Performs commands between two events. Those that wait for the next event must not reach the kernel early. */
  withoutQueued<Result>(ask: () => Result): Result {
    const queued = Buffer.from(this.commands.subarray(0, this.size));
    this.size = 0;
    try {
      return ask();
    } finally {
      this.size = queued.copy(this.commands);
    }
  }

  /** The path by which the simulator opens one of the kernel's real descriptors. */
  pathOf(descriptor: number): string {
    return `/proc/${this.addon.pidOf(this.kernel)}/fd/${descriptor}`;
  }

  /** The IDs of the kernel's real processes. */
  pids(): number[] {
    const length = this.addon.forksOf(this.kernel, forks);
    return [this.addon.pidOf(this.kernel), ...Array.from({ length }, (_, index) => forks.readInt32LE(4 * index))];
  }

  /** For each of the first breakpoints, 1 if it was hit. */
  reachedFlags(count: number): Buffer {
    const flags = Buffer.alloc(count);
    if (count > 0) this.addon.copyReached(this.kernel, flags);
    return flags;
  }

  reap(): void {
    this.addon.reap(this.kernel);
  }

  close(): void {
    this.addon.stop(this.kernel);
  }
}

const valueAt = (offset: number): number =>
  noticeView.getInt32(offset + 4, true) * 2 ** 32 + noticeView.getUint32(offset, true);

function noticeAt(at: number): Notice {
  const size = noticeView.getUint32(at + 4, true);
  const values: Values = [
    valueAt(at + 8),
    valueAt(at + 16),
    valueAt(at + 24),
    valueAt(at + 32),
    valueAt(at + 40),
    valueAt(at + 48),
  ];
  return {
    type: noticeTypes[noticeView.getUint32(at, true)] as Notice['type'],
    values,
    bytes: size === 0 ? noBytes : notices.subarray(at + headerSize, at + headerSize + size),
  };
}
