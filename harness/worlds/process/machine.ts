/**
 * Manages one node: its folder, its log, and its process across kills and restarts.
 *
 * Overlapping faults are counted, as in the simulator. A node that two faults hold down restarts when both are healed, and
 * a node that restarts during a pause is paused immediately.
 */

import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { writeExactly } from '../../core/history/exact-json.ts';
import { truncate } from '../../core/measure/format.ts';
import type { Evidence, JsonObject, NodeEvent, NodeId } from '../../core/model/types.ts';
import { errorMessage, HarnessError } from '../../core/util/errors.ts';
import { lastOutput } from './last-output.ts';
import { maskLog } from './log-file.ts';
import { type Envelope, parseMessages, tooLong } from './message.ts';
import { type Program, startProgram } from './program.ts';
import { markVariable, type Watchdog } from './watchdog.ts';

export interface MachineOptions {
  readonly id: NodeId;
  readonly index: number;
  readonly command: readonly [program: string, ...args: string[]];
  readonly folder: string;
  readonly logFile: string;
  readonly mark: string;
  readonly watchdog: Watchdog;
  readonly init: JsonObject;
  /** Requests that follow `init` at every start. */
  readonly setup: readonly JsonObject[];
  /** Whether a node, service or client has this name. */
  isKnown(name: string): boolean;
  onMessage(envelope: Envelope): void;
  onEvent(kind: NodeEvent['kind'], name?: string): void;
  /** The node violated the protocol, so the run cannot continue. */
  onError(error: unknown): void;
  /** Sends the node a request from the harness, and resolves with the response body. */
  request(body: JsonObject): Promise<JsonObject>;
  /** Ends the node's open client requests as indefinite, and returns how many there were. */
  resetRequests(): number;
}

/** The time to respond to `init` or to the setup requests. A JVM on a busy host takes seconds to start. */
const startTimeoutMs = 20_000;
/** The time between SIGTERM and SIGKILL. */
const stopTimeoutMs = 5000;

export class Machine {
  readonly id: NodeId;
  /** Its position in the cluster's list of nodes. */
  readonly index: number;
  readonly #options: MachineOptions;
  readonly #log: number;
  #program: Program | undefined;
  #incarnation = 0;
  #ready = false;
  #downs = 0;
  #pauses = 0;
  #delivered = 0;
  #closed = false;

  constructor(options: MachineOptions) {
    this.id = options.id;
    this.index = options.index;
    this.#options = options;
    mkdirSync(options.folder, { recursive: true });
    this.#log = openSync(options.logFile, 'a');
  }

  /** How many times it has been started. */
  incarnation(): number {
    return this.#incarnation;
  }

  /** Whether it is running and has completed its setup, so that clients may send requests. */
  up(): boolean {
    return this.#ready && this.#program !== undefined;
  }

  paused(): boolean {
    return this.#pauses > 0;
  }

  /** The ID of the running process. */
  pid(): number | undefined {
    return this.#program?.id;
  }

  /**
   * Writes a message to the node. Returns false if it is not running. Messages are buffered until the node's first output,
   * because it may not know its own ID before that.
   *
   * @param text the body as its sender wrote it
   */
  deliver(from: string, body: JsonObject, text = writeExactly(body)): boolean {
    // Maelstrom numbers its messages, and some programs read that field.
    const head = `{"id":${this.#delivered++},"src":${JSON.stringify(from)},"dest":${JSON.stringify(this.id)}`;
    return this.#program?.send(`${head},"body":${text}}`) ?? false;
  }

  /** Starts the node for the first time. @throws HarnessError if it does not respond to `init` */
  boot(): Promise<void> {
    return this.#start().initialized;
  }

  /** Sends the setup requests, after all nodes have booted. @throws HarnessError if it does not respond */
  async setUp(program = this.#program): Promise<void> {
    if (program === undefined) return;
    await this.#requestAll(program, this.#options.setup);
    if (this.#program !== program) return;
    this.#ready = true;
    this.#options.onEvent('started');
  }

  /** Ends the process and keeps it down until every `down` has had its `release`. Returns how it ended. */
  async down(signal: 'SIGKILL' | 'SIGTERM'): Promise<string> {
    this.#downs++;
    const program = this.#program;
    if (program === undefined) return 'was not running';
    this.#ready = false;
    program.signal(signal);
    // A stopped process cannot handle SIGTERM.
    if (signal === 'SIGTERM' && this.paused()) program.signal('SIGCONT');
    const timer = signal === 'SIGTERM' ? setTimeout(() => program.signal('SIGKILL'), stopTimeoutMs) : undefined;
    const exit = await program.ended;
    clearTimeout(timer);
    this.#options.onEvent(signal === 'SIGKILL' ? 'killed' : 'stopped');
    return `process ${program.id} ${exit}`;
  }

  /** Undoes one `down`, and restarts the node if it was the last. */
  async release(): Promise<Evidence> {
    if (--this.#downs > 0) return { took: true, how: 'another fault still keeps it down' };
    if (this.#closed || this.#program !== undefined) return { took: true, how: 'it is running' };
    const began = performance.now();
    const { program, initialized } = this.#start();
    const ready = initialized.then(() => this.setUp(program));
    if (this.paused()) {
      ready.catch(() => {});
      return { took: true, how: `process ${program.id} started, but another fault pauses it` };
    }
    try {
      await ready;
    } catch (error) {
      if (this.#downs > 0) return { took: true, how: 'another fault took it down again' };
      return { took: false, how: errorMessage(error) };
    }
    return { took: true, how: `process ${program.id} was ready after ${Math.round(performance.now() - began)} ms` };
  }

  /** Empties its folder. */
  wipe(): void {
    rmSync(this.#options.folder, { recursive: true, force: true });
    mkdirSync(this.#options.folder, { recursive: true });
  }

  pause(): boolean {
    this.#pauses++;
    this.#options.onEvent('paused');
    return this.#program?.signal('SIGSTOP') ?? true;
  }

  resume(): boolean {
    if (--this.#pauses > 0) return true;
    this.#options.onEvent('resumed');
    return this.#program?.signal('SIGCONT') ?? true;
  }

  /** Resets its clients' connections, and returns how many requests were open. */
  resetClients(): number {
    return this.#options.resetRequests();
  }

  /** Kills the process and resolves when it is gone. If a child has left the process group, that needs the watchdog. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#ready = false;
    const program = this.#program;
    program?.signal('SIGKILL');
    closeSync(this.#log);
    await program?.ended;
    maskLog(this.#options.logFile);
  }

  #start(): { program: Program; initialized: Promise<void> } {
    const options = this.#options;
    const { id, watchdog } = options;
    this.#incarnation++;
    let hasPrinted = false;
    const program = startProgram({
      command: options.command,
      folder: options.folder,
      log: this.#log,
      environment: { ...process.env, [markVariable]: options.mark },
      onLine: (text, number, complete) => {
        if (this.#closed) return;
        try {
          if (!complete) throw tooLong(id, text, number);
          const envelopes = parseMessages(id, text, number, options.isKnown);
          if (!hasPrinted) program.uncork();
          hasPrinted = true;
          for (const envelope of envelopes) options.onMessage(envelope);
        } catch (error) {
          options.onError(error);
        }
      },
    });
    this.#program = program;
    watchdog.guard(program.id);
    void program.ended.then((exit) => {
      watchdog.release(program.id);
      if (this.#program !== program) return;
      this.#program = undefined;
      this.#ready = false;
      options.resetRequests();
      const wasKilled = this.#closed || this.#downs > 0;
      if (!wasKilled) options.onEvent('crashed', `${exit}; its last output: ${lastOutput(options.logFile)}`);
    });
    if (this.paused()) program.signal('SIGSTOP');
    const initialized = this.#requestAll(program, [options.init]);
    program.cork();
    return { program, initialized };
  }

  /** Sends the requests in order, and waits for each response. */
  async #requestAll(program: Program, requests: readonly JsonObject[]): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<string>((resolve) => {
      timer = setTimeout(resolve, startTimeoutMs, `did not respond within ${startTimeoutMs / 1000} s`);
    });
    try {
      for (const request of requests) {
        const result = await Promise.race([this.#options.request(request), program.ended, timeout]);
        const problem = typeof result === 'string' ? result : rejectionOf(request, result);
        if (problem !== undefined) throw startError(this.#options, program, String(request.type), problem);
      }
    } finally {
      clearTimeout(timer);
    }
  }
}

function startError(
  { id, command, logFile }: MachineOptions,
  program: Program,
  type: string,
  problem: string,
): HarnessError {
  if (!program.spawned) {
    return new HarnessError({
      code: 'missing',
      message: `\`${command[0]}\` ${problem}.`,
      hint: 'Pass --bin an executable that exists, or put its interpreter first.',
    });
  }
  return new HarnessError({
    code: 'bad-input',
    message: `${id} failed to start: on \`${type}\` it ${problem}. Its last output: ${lastOutput(logFile)}.`,
    hint: `A node must respond to \`init\` with \`init_ok\`, copy \`msg_id\` to \`in_reply_to\`, and flush its output. Its standard error is in ${logFile}.`,
  });
}

/** Only `init` must succeed. A node that has no use for the topology may reject it. */
const rejectionOf = ({ type }: JsonObject, response: JsonObject): string | undefined =>
  type !== 'init' || response.type === 'init_ok'
    ? undefined
    : `responded with ${truncate(writeExactly(response), 200)}`;

/** The state of a process from proc(5), such as `T` for stopped. Undefined if there is no /proc. */
export function stateOf(process: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${process}/stat`, 'latin1');
    return stat.slice(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
  } catch {
    return undefined;
  }
}
