/**
 * Exchanges lines with a client program, in either world. A program that exits, hangs, has a data race or prints anything else than a
 * response ends the run with an error. Otherwise its silence would look like an outage of the service.
 */
import { formatDuration, truncate } from '../measure/format.ts';
import { seconds } from '../model/define.ts';
import type { Completion, Json, JsonObject, Nanos, NodeId, VariantSettings } from '../model/types.ts';
import { SanitizerScanner } from '../self-checks/sanitizers.ts';
import { Refusal } from '../util/errors.ts';
import { LogTail } from './log-tail.ts';
import type { ProgramClient, ProgramRequest, RunningClientProgram } from './model.ts';
import { parseResponse, type Response, responseHint } from './response.ts';

/** What a world provides. */
export interface ChannelParts {
  /** `name:port` on the run's network, by node. */
  readonly addresses: Readonly<Record<NodeId, string>>;
  readonly variant: VariantSettings;
  /** Writes to the program's standard input. */
  write(text: string): void;
  /** Works before the run's clock has begun, too. */
  after(delay: Nanos, action: () => void): void;
  mask(text: string): string;
  /** Ends the run. */
  fail(error: Refusal): void;
}

interface OpenRequest {
  readonly node: NodeId;
  readonly action: string;
  /** Only a stream has it. */
  readonly onEvents: ((events: Json) => void) | undefined;
  resolve(completion: Completion): void;
  reject(error: Refusal): void;
  isLate: boolean;
}

/** In characters. A read of a large set is one line. */
export const maxResponseLength = 32_000_000;

const times = {
  /** After its timeout, the program gets this long to say what went wrong. */
  grace: seconds(1),
  /** After that, it counts as hanging. */
  hang: seconds(20),
  /** Before its first response. A JVM on a busy host takes a while to start. */
  start: seconds(60),
};

export class ProgramChannel implements RunningClientProgram {
  readonly #parts: ChannelParts;
  readonly #requests = new Map<number, OpenRequest>();
  readonly #idle = new Map<NodeId, ProgramClient[]>();
  /** The actions that have succeeded. */
  readonly #proven = new Set<string>();
  readonly #log = new LogTail();
  readonly #sanitizers = new SanitizerScanner(({ title, lines }) =>
    this.#fail(`has reported ${title}`, 'Fix that in the client. It says nothing about the service.', lines),
  );
  #lastClient = 0;
  #lastId = 0;
  #hasResponded = false;
  #failure: Refusal | undefined;

  constructor(parts: ChannelParts) {
    this.#parts = parts;
  }

  open(node: NodeId): ProgramClient {
    const client = ++this.#lastClient;
    const { addresses, variant } = this.#parts;
    let isClosed = false;
    this.#send({ type: 'open', client, node, addresses, variant });
    return {
      invoke: (request, timeout) => this.#invoke(client, node, request, timeout),
      stream: (request, onEvents) => this.#invoke(client, node, request, undefined, onEvents),
      close: () => {
        if (!isClosed) this.#send({ type: 'close', client });
        isClosed = true;
      },
    };
  }

  async ask(node: NodeId, request: ProgramRequest, timeout: Nanos): Promise<Completion> {
    const idle = this.#idle.get(node) ?? [];
    this.#idle.set(node, idle);
    const client = idle.pop() ?? this.open(node);
    const completion = await client.invoke(request, timeout);
    idle.push(client);
    // After a restart of the node, each of its other connections would fail once too.
    if (completion.type === 'info') for (const one of idle.splice(0)) one.close();
    return completion;
  }

  refuse(problem: string, hint: string): Refusal {
    return this.#fail(problem, hint);
  }

  /** Takes a line of standard output. */
  receive(line: string): void {
    const problem = this.#take(parseResponse(line));
    if (problem === undefined) return;
    this.#fail(`printed a line that ${problem}: \`${truncate(this.#parts.mask(line), 200)}\``, responseHint);
  }

  /** Takes a line of standard error. */
  logged(line: string): void {
    this.#log.add(line);
    this.#sanitizers.add(line);
  }

  exited(code: number): void {
    this.#sanitizers.flush();
    const hint = this.#hasResponded
      ? 'It must respond with `fail` or `info` if an operation fails, and exit only when its standard input closes.'
      : 'Check that it has been built, and its command and its mounts.';
    this.#fail(`exited with code ${code}`, hint);
  }

  /** Returns a function that says whether the responses that are late now have come. Until then, the program may be hanging. */
  awaitLate(): () => boolean {
    const late = [...this.#requests].filter(([, { isLate }]) => isLate);
    return () => late.every(([id]) => !this.#requests.has(id));
  }

  /** The number of operations that wait for an answer from these nodes. */
  countOpenAt(nodes: readonly NodeId[]): number {
    const open = [...this.#requests.values()].filter(({ isLate, onEvents }) => !isLate && onEvents === undefined);
    return open.filter(({ node, action }) => nodes.includes(node) && action !== 'status').length;
  }

  #invoke(
    client: number,
    node: NodeId,
    { extras, ...fields }: ProgramRequest,
    timeout: Nanos | undefined,
    onEvents?: OpenRequest['onEvents'],
  ): Promise<Completion> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const id = ++this.#lastId;
    const timeoutMs = timeout === undefined ? null : Math.ceil(timeout / 1e6);
    return new Promise((resolve, reject) => {
      this.#requests.set(id, { node, action: fields.action, onEvents, resolve, reject, isLate: false });
      this.#send({ type: 'invoke', id, client, node, ...fields, ...extras, timeoutMs });
      if (timeout !== undefined) this.#watchTime(id, timeout);
    });
  }

  #watchTime(id: number, timeout: Nanos): void {
    const { after } = this.#parts;
    const limit = timeout + (this.#hasResponded ? times.grace : times.start);
    after(limit, () => {
      const request = this.#requests.get(id);
      if (request === undefined) return;
      request.isLate = true;
      const error = `the client program gave no answer within ${formatDuration(limit)}`;
      request.resolve({ type: 'info', error, kind: 'timeout' });
      after(times.hang, () => {
        if (!this.#requests.has(id)) return;
        const waited = `${formatDuration(limit + times.hang)} (its timeout: ${formatDuration(timeout)})`;
        this.#fail(
          `hangs: it has not responded to \`${request.action}\` at ${request.node} for ${waited}`,
          'Give each call the `timeoutMs` of its request, and flush standard output after each line.',
        );
      });
    });
  }

  #send(message: JsonObject): void {
    if (this.#failure === undefined) this.#parts.write(`${JSON.stringify(message)}\n`);
  }

  /** Returns what is wrong with the response. */
  #take(response: Response): string | undefined {
    if (response.kind === 'invalid') return response.problem;
    const request = this.#requests.get(response.id);
    if (request === undefined) return `has the \`id\` ${response.id}, which matches no open operation`;
    this.#hasResponded = true;
    if (response.kind === 'events') {
      request.onEvents?.(response.events);
      return request.onEvents === undefined ? `has events for \`${request.action}\`` : undefined;
    }
    this.#checkFirstAnswer(request, response.completion);
    this.#requests.delete(response.id);
    request.resolve(response.completion);
    return undefined;
  }

  /** Later, the same answer may be the service's doing. */
  #checkFirstAnswer({ action, node }: OpenRequest, completion: Completion): void {
    if (completion.type === 'ok') this.#proven.add(action);
    else if (completion.kind === 'bad-request' && !this.#proven.has(action)) {
      const error = truncate(this.#parts.mask(completion.error), 300);
      this.#fail(
        `got an unexpected answer to \`${action}\` at ${node} (${error})`,
        'Correct that call, the port of the nodes, or the name in `operations` or `hooks`.',
      );
    }
  }

  #fail(problem: string, hint: string, lines = this.#log.lines()): Refusal {
    if (this.#failure !== undefined) return this.#failure;
    const log = lines.map((line) => `\n  ${truncate(this.#parts.mask(line), 300)}`).join('');
    const error = new Refusal(
      `The client program ${problem}. ${log ? `Its log:${log}\n` : 'It has logged nothing.'}`,
      hint,
    );
    this.#failure = error;
    this.#parts.fail(error);
    for (const { reject } of this.#requests.values()) reject(error);
    this.#requests.clear();
    return error;
  }
}
