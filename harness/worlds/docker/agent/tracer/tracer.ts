/**
 * The tracer of file operations, for unmodified programs on x86-64. It stops a thread at a system call, and its observers then
 * record the call, hold it, fail it or cut it short. A process can have only one tracer, so its observers share one.
 *
 * It slows every system call down, and does not see what is submitted through io_uring. If it exits, the processes continue.
 */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { perlProgram } from '../perl.ts';
import { type DecodedCall, decode, type RawCall, shorten } from './decode.ts';
import { type CallKind, registers, type SystemCall, systemCalls } from './system-calls.ts';

export interface FileCall extends DecodedCall {
  readonly thread: number;
  /** Resolves to all traced threads, including this one. */
  listThreads(): Promise<readonly number[]>;
  /** The call as it is now. While it was held, another thread may have moved the end of its file. */
  refreshed(): FileCall | undefined;
  /** Lets the kernel perform it. The thread stays stopped. Resolves to the result, or to undefined if the thread is gone. */
  perform(): Promise<number | undefined>;
  /** Performs only the first bytes of a write with a `range`. The process must be killed afterwards. */
  performPart(bytes: number): Promise<number | undefined>;
  /** Skips it, with 0 or a negative errno as its result. */
  answer(result: number): Promise<void>;
}

export interface Observer {
  readonly kinds: readonly CallKind[];
  /** The thread is held until this resolves. @param stopped resolves when the observer is removed */
  onCall(call: FileCall, stopped: Promise<void>): Promise<void>;
}

export interface Tracing {
  countThreads(): Promise<number>;
  /** Removes the observer. Rejects if it has thrown. */
  stop(): Promise<void>;
}

const tracers = new Set<Tracer>();
const callsByNumber = new Map<number, SystemCall>(Object.values(systemCalls).map((call) => [call.number, call]));
const noSuchCall = -1;

/** Resolves when all threads of the processes are traced. Later threads and children are traced from their first instruction. */
export async function trace(pids: readonly number[], observer: Observer): Promise<Tracing> {
  if (process.arch !== 'x64') throw new Error(`tracing needs x86-64, but this host is ${process.arch}`);
  const shared = [...tracers].find((tracer) => tracer.pids.some((pid) => pids.includes(pid)));
  const tracing = (shared ?? new Tracer(pids)).add(observer);
  await tracing.countThreads();
  return tracing;
}

/** One process of `perl/trace.pl`, which describes the protocol. */
class Tracer {
  readonly pids: readonly number[];
  readonly #order: (...words: readonly (string | number)[]) => void;
  readonly #endOrders: () => void;
  /** Resolves to the reason. */
  readonly #exited: Promise<string>;
  readonly #observers = new Set<{ readonly kinds: readonly CallKind[]; notify(call: FileCall): Promise<void> }>();
  readonly #heldCalls = new Set<Promise<void>>();
  readonly #awaitedCounts: ((threads: number) => void)[] = [];
  readonly #awaitedLists: ((threads: readonly number[]) => void)[] = [];
  readonly #awaitedResults = new Map<number, (result: number | undefined) => void>();

  constructor(pids: readonly number[]) {
    const options = { reject: false, buffer: { stdout: false } } as const;
    const perl = execa('perl', [...perlProgram('trace'), ...pids.map(String)], options);
    this.pids = pids;
    this.#order = (...words) => void perl.stdin.write(`${words.join(' ')}\n`);
    this.#endOrders = () => void perl.stdin.end();
    this.#exited = perl.then(({ stderr, shortMessage }) => {
      tracers.delete(this);
      return stderr?.split('\n')[0] || shortMessage || 'no output';
    });
    perl.stdin.on('error', () => {});
    createInterface({ input: perl.stdout }).on('line', (line) => this.#onReport(line));
    tracers.add(this);
  }

  add({ kinds, onCall }: Observer): Tracing {
    let release = (): void => {};
    const stopped = new Promise<void>((resolve) => {
      release = resolve;
    });
    const errors: unknown[] = [];
    const notify = (call: FileCall) => onCall(call, stopped).catch((error: unknown) => void errors.push(error));
    const entry = { kinds, notify };
    this.#observers.add(entry);
    return {
      countThreads: () => this.#watch(),
      stop: async () => {
        this.#observers.delete(entry);
        release();
        if (this.#observers.size === 0) await this.#end();
        if (errors.length > 0) throw errors[0];
      },
    };
  }

  /** A call that is being skipped must get its result first. */
  async #end(): Promise<void> {
    tracers.delete(this);
    await Promise.race([Promise.all(this.#heldCalls), this.#exited]);
    this.#endOrders();
    await this.#exited;
  }

  #watch(): Promise<number> {
    const kinds = [...this.#observers].flatMap((observer) => observer.kinds);
    const calls = [...callsByNumber.values()].filter(({ kind }) => kinds.includes(kind));
    this.#order(
      'watch',
      Number(kinds.includes('send')),
      ...calls.map((call) => [call.number, call.descriptor].join(':')),
    );
    return new Promise((resolve, reject) => {
      this.#awaitedCounts.push(resolve);
      void this.#exited.then((why) => reject(new Error(`the tracer exited: ${why}`)));
    });
  }

  #listThreads: FileCall['listThreads'] = () =>
    new Promise((resolve) => {
      this.#awaitedLists.push(resolve);
      this.#order('list');
    });

  #onReport(line: string): void {
    const [report, ...words] = line.split(' ');
    const [first, second, ...values] = words.map(Number) as [number, ...number[]];
    if (report === 'watching') {
      this.#awaitedCounts.shift()?.(first);
    } else if (report === 'threads') {
      this.#awaitedLists.shift()?.(words.map(Number));
    } else if (report === 'call') {
      const held = this.#hold({ thread: first, type: callsByNumber.get(second as number) as SystemCall, values });
      this.#heldCalls.add(held);
      void held.then(() => this.#heldCalls.delete(held));
    } else {
      this.#awaitedResults.get(first)?.(second);
      this.#awaitedResults.delete(first);
    }
  }

  async #hold(raw: RawCall): Promise<void> {
    const call = this.#fileCallOf(raw);
    for (const { kinds, notify } of this.#observers) {
      if (call !== undefined && kinds.includes(call.kind)) await notify(call);
    }
    this.#order('resume', raw.thread);
  }

  #fileCallOf(raw: RawCall): FileCall | undefined {
    const { thread } = raw;
    let result: Promise<number | undefined> | undefined;
    const perform: FileCall['perform'] = () => {
      result ??= new Promise((resolve) => {
        this.#awaitedResults.set(thread, resolve);
        this.#order('finish', thread);
      });
      return result;
    };
    const performPart: FileCall['performPart'] = (bytes) => {
      this.#order('set', thread, registers.count, shorten(raw, bytes));
      return perform();
    };
    const answer: FileCall['answer'] = async (value) => {
      this.#order('set', thread, registers.callNumber, noSuchCall);
      await perform();
      this.#order('set', thread, registers.result, value);
    };
    const refreshed: FileCall['refreshed'] = () => {
      try {
        const decoded = decode(raw);
        return (
          decoded && { ...decoded, thread, listThreads: this.#listThreads, refreshed, perform, performPart, answer }
        );
      } catch {
        // The thread has been killed, or the kernel will refuse the call too.
        return undefined;
      }
    };
    return refreshed();
  }
}
