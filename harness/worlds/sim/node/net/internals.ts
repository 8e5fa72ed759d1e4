/**
 * The parts of Node.js below its public API that the simulated network relies on. The conformance tests check them on
 * each supported version.
 */
import { createRequire } from 'node:module';
import { getSystemErrorMap } from 'node:util';

type Methods = Record<string, (...parameters: never[]) => unknown>;

interface NativeClass {
  new (...parameters: never[]): { close(): void };
  readonly prototype: Methods;
}

interface Bindings {
  /** A native stream reports the outcome of a read or a write in `streamBaseState`, at the other indices. */
  stream_wrap: {
    readonly streamBaseState: Int32Array;
    readonly kReadBytesOrError: number;
    readonly kArrayBufferOffset: number;
    readonly kBytesWritten: number;
    readonly kLastWriteWasAsync: number;
    readonly kLastWriteErr?: number;
  };
  tcp_wrap: { readonly TCP: NativeClass };
  udp_wrap: { readonly UDP: NativeClass };
  pipe_wrap: { readonly Pipe: NativeClass };
  cares_wrap: Methods & Readonly<Record<'ChannelWrap' | 'GetAddrInfoReqWrap' | 'GetNameInfoReqWrap', NativeClass>>;
}

export const binding = (process as unknown as { binding<N extends keyof Bindings>(name: N): Bindings[N] }).binding;

/** Loads a built-in module that has no type declarations. */
export const requireBuiltin: <T>(name: string) => T = createRequire(import.meta.url);

/** Finds one of the private symbols under which Node.js keeps an object's state. */
export function symbolOf(holder: object, description: string): symbol {
  const symbol = Object.getOwnPropertySymbols(holder).find((each) => each.description === description);
  if (symbol !== undefined) return symbol;
  throw new Error(
    `The simulator does not support Node.js ${process.version}: its internal symbol "${description}" is missing. ` +
      'Use Node.js 26.',
  );
}

const errorNumbers = new Map([...getSystemErrorMap()].map(([number, [code]]) => [code, number]));

/** The negative number by which libuv reports the error `code`, such as `ECONNRESET`. */
export const errorNumber = (code: string): number => errorNumbers.get(code) as number;

/** A pending operation. Node.js sets `oncomplete`, and the handle calls it with 0 or an error number. */
export interface NativeRequest {
  readonly writeStatus?: null;
  oncomplete?: (status: number, ...details: unknown[]) => void;
}
