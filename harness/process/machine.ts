/**
 * The machine of one node: its folder, its log, and its process, which is started, greeted, killed and started again.
 *
 * Faults are counted, as in the simulator. What two faults hold down starts when the second lets go,
 * and what is started while a fault pauses it is paused before it could say a word.
 */
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { writeExactly } from '../core/history/exact-json.ts';
import type { JsonObject, NodeEvent, NodeId } from '../core/model/types.ts';
import { HarnessError, wordsOf } from '../core/util/errors.ts';
import { lastOutput } from './last-output.ts';
import type { Letter } from './message.ts';
import { readLetters, tooLong } from './message.ts';
import { type Program, startProgram } from './program.ts';
import { markVariable, type Watchdog } from './watchdog.ts';

export interface Machine {
  readonly id: NodeId;
  /** Its place in the cluster's list. */
  readonly index: number;
  /** Counts its lives. */
  incarnation(): number;
  /** It runs and has answered all that it is told at its start: clients may come. */
  up(): boolean;
  paused(): boolean;
  /** Of the running process, for evidence. */
  process(): Program | undefined;
  /**
   * Hands it a message; false where nobody is there to take it. What comes before the process has said a first word waits:
   * until then it may not know who it is.
   *
   * @param text of the body, where it is to arrive as it was written
   */
  deliver(from: string, body: JsonObject, text?: string): boolean;
  /** The first start: resolves when `init` is answered. @throws HarnessError where it does not come up. */
  boot(): Promise<void>;
  /** Tells it what follows `init`, once all others have been started too. @throws as `boot` */
  introduce(): Promise<void>;
  /** Ends the process, for as long as this and every other `down` is not taken back. Says how it ended. */
  down(how: 'SIGKILL' | 'SIGTERM'): Promise<string>;
  /** Takes one `down` back; says what came of it. */
  release(): Promise<{ readonly took: boolean; readonly how: string }>;
  /** Everything in its folder is gone. */
  wipe(): void;
  pause(): boolean;
  resume(): boolean;
  /** The connections of its clients break; says how many requests were open. */
  resetClients(): number;
  /** Kills the process; resolves when it is gone, which takes the watchdog where something that it started has run off. */
  close(): Promise<void>;
}

export interface MachineOptions {
  readonly id: NodeId;
  readonly index: number;
  readonly command: readonly [program: string, ...words: string[]];
  readonly folder: string;
  readonly logFile: string;
  readonly mark: string;
  readonly watchdog: Watchdog;
  /** What it says to others. */
  said(letter: Letter): void;
  /** Asks the node as the harness itself; resolves with the answer's body. */
  ask(body: JsonObject): Promise<JsonObject>;
  readonly init: JsonObject;
  /** What it is told after `init`, at each start. */
  readonly greetings: readonly JsonObject[];
  /** Whether there is a node, a service or a client of this name. */
  isKnown(name: string): boolean;
  event(kind: NodeEvent['kind'], name?: string): void;
  /** What the node did is wrong, and the run cannot go on. */
  failed(error: unknown): void;
  /** Nobody will answer the requests that it had: says how many there were. */
  forget(): number;
}

/** How long a process may take to answer its greeting: a JVM on a busy machine takes seconds. */
const patienceMs = 20_000;
/** How long a process that was asked to end may take. */
const graceMs = 5000;

export function createMachine(options: MachineOptions): Machine {
  const { id, index, folder, watchdog, event } = options;
  let program: Program | undefined;
  let life = 0;
  let ready = false;
  let downs = 0;
  let pauses = 0;
  let delivered = 0;
  let closed = false;
  mkdirSync(folder, { recursive: true });
  const log = openSync(options.logFile, 'a');

  const start = (): { program: Program; initialised: Promise<void> } => {
    life++;
    let spoke = false;
    const started = startProgram({
      ...{ command: options.command, folder, log },
      environment: { ...process.env, [markVariable]: options.mark },
      line(text, number, whole) {
        if (closed) return;
        try {
          if (!whole) throw tooLong(id, text, number);
          const letters = readLetters(id, text, number, options.isKnown);
          if (!spoke) started.listen();
          spoke = true;
          for (const letter of letters) options.said(letter);
        } catch (error) {
          options.failed(error);
        }
      },
    });
    program = started;
    watchdog.guard(started.id);
    void started.ended.then((how) => {
      watchdog.release(started.id);
      if (program !== started) return;
      program = undefined;
      ready = false;
      options.forget();
      // Nobody killed it: it went by itself.
      if (!closed && downs === 0) event('crashed', `${how}; its last output: ${lastOutput(options.logFile)}`);
    });
    if (pauses > 0) started.signal('SIGSTOP');
    const initialised = tell(started, [options.init]);
    started.hold();
    return { program: started, initialised };
  };

  /** Requests that must be answered, one after the other. */
  const tell = async (started: Program, requests: readonly JsonObject[]): Promise<void> => {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<string>((resolve) => {
      timer = setTimeout(resolve, patienceMs, `did not answer within ${patienceMs / 1000} s`);
    });
    try {
      for (const request of requests) {
        const answer = await Promise.race([options.ask(request), started.ended, late]);
        const failure = typeof answer === 'string' ? answer : refusalOf(request, answer);
        if (failure !== undefined) throw notUp(options, String(request.type), failure);
      }
    } finally {
      clearTimeout(timer);
    }
  };
  const introduce = async (started: Program): Promise<void> => {
    await tell(started, options.greetings);
    if (program !== started) return;
    ready = true;
    event('started');
  };

  const end = async (how: 'SIGKILL' | 'SIGTERM'): Promise<string> => {
    const ending = program;
    if (ending === undefined) return 'was not running';
    ready = false;
    ending.signal(how);
    // A stopped process does not hear that it shall end.
    if (how === 'SIGTERM' && pauses > 0) ending.signal('SIGCONT');
    let timer: NodeJS.Timeout | undefined;
    if (how === 'SIGTERM') timer = setTimeout(() => ending.signal('SIGKILL'), graceMs);
    const said = await ending.ended;
    clearTimeout(timer);
    event(how === 'SIGKILL' ? 'killed' : 'stopped');
    return `process ${ending.id} ${said}`;
  };

  return {
    id,
    index,
    incarnation: () => life,
    up: () => ready && program !== undefined,
    paused: () => pauses > 0,
    process: () => program,
    deliver(from, body, text = writeExactly(body)) {
      // Maelstrom numbers its messages, and some programs read the number.
      const head = `{"id":${delivered++},"src":${JSON.stringify(from)},"dest":${JSON.stringify(id)}`;
      return program?.send(`${head},"body":${text}}`) ?? false;
    },
    boot: () => start().initialised,
    async introduce() {
      if (program !== undefined) await introduce(program);
    },
    down(how) {
      downs++;
      return end(how);
    },
    async release() {
      downs--;
      if (downs > 0) return { took: true, how: 'another fault still holds it down' };
      if (closed || program !== undefined) return { took: true, how: 'it runs' };
      const began = performance.now();
      const started = start();
      const greeted = started.initialised.then(() => introduce(started.program));
      if (pauses > 0) {
        greeted.catch(() => {});
        return { took: true, how: `process ${started.program.id} is started, and paused by another fault` };
      }
      try {
        await greeted;
      } catch (error) {
        if (downs > 0) return { took: true, how: 'another fault has hit it down again' };
        return { took: false, how: wordsOf(error) };
      }
      const took = Math.round(performance.now() - began);
      return { took: true, how: `process ${started.program.id} answered its greeting after ${took} ms` };
    },
    wipe() {
      rmSync(folder, { recursive: true, force: true });
      mkdirSync(folder, { recursive: true });
    },
    pause() {
      pauses++;
      event('paused');
      return program?.signal('SIGSTOP') ?? true;
    },
    resume() {
      pauses--;
      if (pauses > 0) return true;
      event('resumed');
      return program?.signal('SIGCONT') ?? true;
    },
    resetClients: () => options.forget(),
    async close() {
      closed = true;
      ready = false;
      const last = program;
      last?.signal('SIGKILL');
      closeSync(log);
      await last?.ended;
    },
  };
}

function notUp({ id, command, logFile }: MachineOptions, greeting: string, failure: string): HarnessError {
  if (failure.startsWith('could not be started')) {
    return new HarnessError({
      code: 'missing',
      message: `\`${command[0]}\` ${failure}.`,
      hint: 'Give --bin a program that is there and may be executed, or put its interpreter before it.',
    });
  }
  return new HarnessError({
    code: 'bad-input',
    message: `${id} did not come up: on \`${greeting}\` it ${failure}. Its last output: ${lastOutput(logFile)}.`,
    hint: `A node answers \`init\` with \`init_ok\`, whose \`in_reply_to\` is the number in \`msg_id\`, and flushes its output. Its standard error is in ${logFile}.`,
  });
}

/** Only `init` must be answered with its `_ok`; who has no use for a topology may say so. */
function refusalOf({ type }: JsonObject, answer: JsonObject): string | undefined {
  if (type !== 'init' || answer.type === 'init_ok') return undefined;
  const text = writeExactly(answer);
  return `answered ${text.length > 200 ? `${text.slice(0, 200)}…` : text}`;
}

/** `T` for a stopped process, from proc(5); undefined where there is no /proc. */
export function stateOf(process: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${process}/stat`, 'latin1');
    return stat.slice(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
  } catch {
    return undefined;
  }
}
