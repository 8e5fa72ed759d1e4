/** Follows the output of a container across its restarts. */
import { once } from 'node:events';
import { type Duplex, PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import { createLineSplitter, type LineSplitter } from '#harness/core/util/lines';
import { RecentOutput } from '../../common/last-output.ts';
import type { Engine } from '../engine/engine.ts';

/** The output of one process. */
export interface Attachment {
  /** Resolves when the process has exited. */
  readonly ended: Promise<void>;
  /** Resolves when its last line has been delivered, which may be later. */
  readonly drained: Promise<unknown>;
  detach(): void;
  isDetached(): boolean;
}

export interface Output {
  /** Call this before each start. */
  attach(container: Docker.Container): Promise<Attachment>;
  /** The line that best explains an exit. */
  summary(): string;
  /** See `RecentOutput.endsWithError`. Call it as soon as the output has ended. */
  endsWithError(): boolean;
  crashFunction(): string | undefined;
  /** Leaves the lines so far out of the summary. */
  forget(): void;
  /** Resolves when this line has come on both stdout and stderr, and so all before it. The line itself is not logged. */
  awaitMark(line: string): Promise<void>;
  count(): number;
}

/** The notes of a built-in node and the responses of a client program are lines of JSON, which cannot be cut like a log line. */
const maxNoteLength = 32_000_000;

const follow = (input: PassThrough, { write, flush }: LineSplitter): void =>
  void input.setEncoding('utf8').on('data', write).once('end', flush);

export function createOutput(
  engine: Engine,
  { isTty, logsStdout }: { readonly isTty: boolean; readonly logsStdout: boolean },
  redact: (text: string) => string,
  listener: { line(stdout: string): void; output(redacted: string): void },
): Output {
  let count = 0;
  let last = new RecentOutput();
  let mark: { readonly line: string; missing: number; resolve(): void } | undefined;
  return {
    summary: () => last.summary(),
    endsWithError: () => last.endsWithError(performance.now()),
    crashFunction: () => last.crashFunction(),
    forget() {
      last = new RecentOutput();
    },
    awaitMark: (line) =>
      new Promise((resolve) => {
        mark = { line, missing: 2, resolve };
      }),
    count: () => count,
    async attach(container) {
      const stream = await container.attach({ stream: true, stdout: true, stderr: true });
      const [stdout, stderr] = [new PassThrough(), new PassThrough()];
      if (isTty) stream.pipe(stdout, { end: false });
      else engine.modem.demuxStream(stream, stdout, stderr);
      stream.on('error', () => {});
      last = new RecentOutput();
      follow(stdout, createLineSplitter(listener.line, maxNoteLength));
      for (const input of logsStdout ? [stdout, stderr] : [stderr]) {
        const splitter = createLineSplitter((text) => {
          if (mark !== undefined && text.trimEnd() === mark.line) {
            mark.missing--;
            if (mark.missing === 0) mark.resolve();
            return;
          }
          const redacted = redact(text);
          count++;
          last.add(redacted, performance.now());
          listener.output(redacted);
        });
        follow(input, splitter);
      }
      let isDetached = false;
      return {
        drained: Promise.all([once(stdout, 'end'), once(stderr, 'end')]),
        ended: new Promise((resolve) => {
          const end = (): void => {
            stdout.end();
            stderr.end();
            resolve();
          };
          stream.once('end', end).once('close', end);
        }),
        detach() {
          isDetached = true;
          (stream as Duplex).destroy();
        },
        isDetached: () => isDetached,
      };
    },
  };
}
