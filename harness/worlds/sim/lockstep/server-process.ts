/** One incarnation of a server. Each event gives it input and lets it run until all of its processes wait again. */
import { constants } from 'node:os';
import { StringDecoder } from 'node:string_decoder';
import type { Nanos } from '#harness/core/model/types';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import { serverUser } from '../native/scratch.ts';
import type { Cancel, Listener, Machine, Stream, StreamEvents } from '../programs/machine.ts';
import { type Addon, type Handle, type Report, readReport, reportBufferSize, type ServerEvent } from './addon.ts';
import { Connection, type ConnectionOwner } from './connection.ts';
import type { Native } from './native.ts';

export interface ServerCommand {
  readonly description: string;
  readonly native: Native;
  /** The executable's path, and then its arguments. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly hangTimeout: Nanos | undefined;
}

/** The data folder as the server sees it. Its real path would show in replies, and differs in every run. */
export const serverFolder = '/proc/self/cwd';

/** `LIBRARY_FD` in `native/kernel/kernel.h`. The servers' user may not be able to reach the library by its path. */
const preloadedLibrary = '/proc/self/fd/4';

const defaultHangTimeout: Nanos = 30e9;

/** One is enough, because a report is used up before the next step of any server. */
let reportBuffer: Buffer | undefined;

const ignoreStream: StreamEvents = { data() {}, ended() {}, failed() {} };

export class ServerProcess implements ConnectionOwner {
  readonly addon: Addon;
  readonly handle: Handle;
  readonly backlogged = new Set<Connection>();
  private readonly machine: Machine;
  private readonly command: ServerCommand;
  private readonly hangTimeoutMs: number;
  private readonly listeners = new Map<number, Listener>();
  private readonly connections = new Map<number, Connection>();
  private readonly logDecoder = new StringDecoder();
  private alarm: { readonly deadline: number; readonly cancel: Cancel } | undefined;
  private isOver = false;

  constructor(machine: Machine, command: ServerCommand, folder: string) {
    this.machine = machine;
    this.command = command;
    this.hangTimeoutMs = (command.hangTimeout ?? defaultHangTimeout) / 1e6;
    this.addon = command.native.addon;
    this.handle = launch(command, folder, machine.random.int(0, 0xffff_ffff));
  }

  get isListening(): boolean {
    return this.listeners.size > 0;
  }

  signal(name: string): void {
    this.addon.signal(this.handle, constants.signals[name as NodeJS.Signals]);
    this.step();
  }

  kill(): void {
    this.isOver = true;
    this.addon.kill(this.handle);
  }

  step(): void {
    const { clock } = this.machine;
    const monotonic = Math.floor(clock.monotonic() / 1e3);
    const wall = clock.epochMs * 1e3 + Math.floor(clock.now() / 1e3);
    reportBuffer ??= Buffer.alloc(reportBufferSize);
    while (!this.isOver) {
      this.addon.step(this.handle, monotonic, wall, this.hangTimeoutMs, reportBuffer);
      const report = readReport(reportBuffer);
      for (const event of report.events) if (!this.isOver) this.apply(event);
      if (this.isOver) return;
      if (report.result === 'hung') this.refuseHang();
      else if (report.result === 'exited') this.exit(report);
      else if (!this.deliverBacklogs() && report.deadline > monotonic) {
        this.setAlarm(report.deadline);
        return;
      }
    }
  }

  private deliverBacklogs(): boolean {
    let hasDelivered = false;
    for (const connection of this.backlogged) hasDelivered = connection.deliverBacklog() || hasDelivered;
    return hasDelivered;
  }

  /** An alarm that is too early stays. A step in which nothing is due costs no context switch. */
  private setAlarm(deadline: number): void {
    if (deadline >= (this.alarm?.deadline ?? Number.POSITIVE_INFINITY)) return;
    this.alarm?.cancel();
    const cancel = this.machine.after(deadline * 1e3 - this.machine.clock.monotonic(), () => {
      this.alarm = undefined;
      this.step();
    });
    this.alarm = { deadline, cancel };
  }

  private apply(event: ServerEvent): void {
    const { kind, file, value, bytes } = event;
    if (kind === 'log') this.machine.print('stdout', this.logDecoder.write(bytes));
    else if (kind === 'listen') this.listen(file, '0.0.0.0', value);
    else if (kind === 'listen-locally') this.listen(file, '127.0.0.1', value);
    else if (kind === 'unsupported') this.refuseAction(bytes.toString());
    else this.connections.get(file)?.apply(event);
    if (kind !== 'closed') return;
    this.listeners.get(file)?.close();
    this.listeners.delete(file);
    this.connections.delete(file);
  }

  private listen(file: number, address: string, port: number): void {
    this.listeners.set(
      file,
      this.machine.listen({ address, port }, (stream) => this.accept(file, stream)),
    );
  }

  private accept(listener: number, stream: Stream): StreamEvents {
    const { local, remote } = stream;
    const file = this.addon.connect(
      this.handle,
      listener,
      toNumber(local.address),
      toNumber(remote.address),
      remote.port,
    );
    if (file === 0) {
      stream.reset();
      return ignoreStream;
    }
    const connection = new Connection(this, file, stream);
    this.connections.set(file, connection);
    // The stream cannot be used before this call has returned.
    this.machine.after(0, () => this.step());
    return connection;
  }

  private exit({ exitCode, exitSignal }: Report): void {
    this.isOver = true;
    const signalName = Object.entries(constants.signals).find(([, number]) => number === exitSignal)?.[0];
    this.machine.exit(signalName ?? exitCode);
  }

  private refuseHang(): void {
    this.refuse(
      `ran for ${this.hangTimeoutMs / 1000} s of real time without waiting for anything`,
      'No simulated time passes while a server computes. Look for an endless query or script, or one that waits for the clock.',
    );
  }

  private refuseAction(action: string): void {
    this.refuse(`tried to ${action}, which cannot be simulated`, 'Run this test on containers with `-w docker`.');
  }

  private refuse(what: string, hint: string): void {
    this.isOver = true;
    const message = `${this.command.description} on ${this.machine.id} ${what}.`;
    this.machine.refuse(new HarnessError({ code: 'bad-input', message, hint }));
  }
}

function launch({ native, args, env }: ServerCommand, folder: string, seed: number): Handle {
  const variables = Object.entries({ ...env, LD_PRELOAD: preloadedLibrary }).map(([name, value]) => `${name}=${value}`);
  const strings = (list: readonly string[]): Buffer => Buffer.from(list.map((text) => `${text}\0`).join(''));
  const library = strings([native.serverLibrary]);
  try {
    return native.addon.launch(strings(args), strings(variables), strings([folder]), library, serverUser ?? -1, seed);
  } catch (cause) {
    throw cannotExecute(args[0] as string, cause);
  }
}

export const cannotExecute = (path: string, cause: unknown): HarnessError =>
  new HarnessError({
    code: 'missing',
    message: `Cannot start ${path}: ${errorMessage(cause)}.`,
    hint:
      serverUser === undefined
        ? 'Check that you can run it.'
        : 'Under root, servers run as the user nobody. Install the server in a folder that every user can read, and check that of TMPDIR too.',
    cause,
  });

const toNumber = (address: string): number => address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
