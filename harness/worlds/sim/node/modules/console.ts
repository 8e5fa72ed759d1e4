/** The standard streams, `console` and warnings. Output goes to the node's log, and the input is empty. */
import { Console } from 'node:console';
import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { Flags } from '../options.ts';
import type { Factory, NodeProcess } from '../process.ts';

export function defineStreams(owner: NodeProcess, process: NodeJS.Process): void {
  const define = (name: string, fd: number, create: () => object): void => {
    let stream: object | undefined;
    const get = (): object => {
      stream ??= Object.assign(create(), { fd, ref: () => stream, unref: () => stream });
      return stream;
    };
    Object.defineProperty(process, name, { get, enumerable: true, configurable: true });
  };
  define('stdin', 0, () => createInput(owner));
  define('stdout', 1, () => createOutput(owner, 'stdout'));
  define('stderr', 2, () => createOutput(owner, 'stderr'));
}

const createInput = (owner: NodeProcess): Readable =>
  new Readable({
    read() {
      owner.defer(0, () => this.push(null));
    },
  });

function createOutput({ machine }: NodeProcess, name: 'stdout' | 'stderr'): Writable {
  const decoder = new StringDecoder();
  const stream = new Writable({
    decodeStrings: false,
    write(chunk: string | Buffer, _, done) {
      machine.print(name, decoder.write(chunk));
      done();
    },
  });
  // `pipe` never ends the real standard streams, and it cannot recognize these.
  return Object.assign(stream, {
    _isStdio: true,
    end(...parameters: unknown[]) {
      const [chunk] = parameters.filter((each) => typeof each !== 'function');
      stream.write(chunk ?? '', () => {
        stream.emit('finish');
        (parameters.find((each) => typeof each === 'function') as (() => void) | undefined)?.();
      });
      return stream;
    },
  });
}

export const createConsole: Factory = ({ process, clock }) => {
  const console = new Console({
    stdout: process.stdout,
    stderr: process.stderr,
    colorMode: false,
    ignoreErrors: false,
  });
  const started = new Map<string, number>();
  const timeLog = (label = 'default', ...data: unknown[]): void => {
    const start = started.get(label);
    if (start === undefined) {
      process.emitWarning(`No such label '${label}' for console.timeLog()`);
      return;
    }
    const ms = (clock.monotonic() - start) / 1e6;
    console.log('%s: %s', label, ms < 1000 ? `${Number(ms.toFixed(3))}ms` : `${(ms / 1000).toFixed(3)}s`, ...data);
  };
  return Object.assign(console, {
    Console,
    time: (label = 'default') => void started.set(label, started.get(label) ?? clock.monotonic()),
    timeLog,
    timeEnd(label = 'default') {
      timeLog(label);
      started.delete(label);
    },
    profile() {},
    profileEnd() {},
    timeStamp() {},
  });
};

type Warning = Error & { code?: string; detail?: string };

/** Returns `process.emitWarning`. */
export function createWarnings(process: NodeJS.Process, flags: Flags): NodeJS.Process['emitWarning'] {
  process.on('warning', ({ name, message, code, detail }: Warning) => {
    if (!flags.showsWarnings || process.env.NODE_NO_WARNINGS === '1') return;
    const heading = `(node:${process.pid}) ${code === undefined ? '' : `[${code}] `}${name}: ${message}\n`;
    process.stderr.write(detail === undefined ? heading : `${heading}${detail}\n`);
  });
  return (given: string | Error, second?: unknown, third?: unknown) => {
    const options = typeof second === 'object' ? second : { type: second, code: third };
    const { type, code, detail } = { ...options } as Record<string, unknown>;
    const warning: Warning = typeof given === 'string' ? new Error(given) : given;
    if (typeof given === 'string') {
      warning.name = typeof type === 'string' ? type : 'Warning';
      if (typeof code === 'string') warning.code = code;
      if (typeof detail === 'string') warning.detail = detail;
    }
    if (warning.name === 'DeprecationWarning' && (!flags.showsDeprecations || process.noDeprecation)) return;
    process.nextTick(() => process.emit('warning', warning));
  };
}
