/**
 * What a library finds around it in the simulator, in place of the globals and modules that know the real time.
 *
 * Promises are real. The world lets all of them run to their end before time goes on (`world.ts`), so what
 * a library does after an `await` happens at the moment at which it was waited for.
 */

import type { Environment } from '../../core/model/node.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { libraryTimers, microtask } from './timers.ts';

// By way of globalThis, and before any world guards them: a library's own are built upon the real ones.
const { Date: RealDate, process: realProcess, AbortController } = globalThis;

/** The wall clock of a run begins on 1 January 2025: libraries expect a date, and any fixed one will do. */
const epochMs = 1_735_689_600_000;

/** Modules without a clock, a socket or chance: a library gets the real ones. */
const harmless: ReadonlySet<string> = new Set(
  'assert async_hooks buffer constants diagnostics_channel events path punycode querystring stream string_decoder url util zlib'.split(
    ' ',
  ),
);

export interface Surroundings {
  /** By the names that they have in a library's code. */
  readonly globals: Readonly<Record<string, unknown>>;
  require(name: string): unknown;
}

/** @param real `require` of the module that asks for the library */
export function surroundingsOf(
  library: string,
  environment: Environment,
  real: (name: string) => unknown,
): Surroundings {
  const { clock, random } = environment;
  const timers = libraryTimers(environment);
  const nowMs = (): number => epochMs + Math.floor(clock.now() / 1e6);
  const refuse = (what: string): never => {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The library \`${library}\` asks for \`${what}\`, which no seed can reproduce.`,
      hint: 'Put a part of it under test that does without, or run all of it as a system in containers.',
    });
  };

  const date: typeof RealDate = new Proxy(RealDate, {
    get: (of, name) => (name === 'now' ? nowMs : (Reflect.get(of, name) as unknown)),
    construct: (of, given, asked) =>
      Reflect.construct(of, given.length === 0 ? [nowMs()] : given, asked === date ? of : asked) as object,
    apply: () => String(Reflect.construct(RealDate, [nowMs()])),
  });
  const chance = Object.create(Math, { random: { value: random.unit } }) as Math;
  const performance = { now: () => clock.monotonic() / 1e6, timeOrigin: epochMs, mark() {}, measure() {} };
  const hrtime = ([seconds, nanos]: readonly [number, number] = [0, 0]): [number, number] => {
    const passed = clock.monotonic() - seconds * 1e9 - nanos;
    return [Math.floor(passed / 1e9), passed % 1e9];
  };
  const process = Object.create(realProcess, {
    hrtime: { value: Object.assign(hrtime, { bigint: () => BigInt(clock.monotonic()) }) },
    uptime: { value: () => clock.monotonic() / 1e9 },
    nextTick: {
      value: (action: (...given: unknown[]) => void, ...given: unknown[]) => microtask(() => action(...given)),
    },
  }) as object;
  const abortSignal = new Proxy(AbortSignal, {
    get(of, name) {
      if (name !== 'timeout') return Reflect.get(of, name) as unknown;
      return (ms: number): AbortSignal => {
        const controller = new AbortController();
        const late = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
        timers.globals.setTimeout(() => controller.abort(late), ms);
        return controller.signal;
      };
    },
  });
  const crypto = cryptoOf(environment, real('node:crypto') as object);

  const globals: Record<string, unknown> = {
    ...timers.globals,
    ...{ Date: date, Math: chance, performance, process, crypto, AbortSignal: abortSignal, queueMicrotask: microtask },
    fetch: () => refuse('fetch'),
  };
  const whole: unknown = new Proxy(globalThis, {
    get: (of, name) => (name in globals ? globals[name as string] : (Reflect.get(of, name) as unknown)),
  });
  const modules: Readonly<Record<string, unknown>> = {
    timers: timers.globals,
    'timers/promises': timers.promises,
    perf_hooks: { performance },
    process,
    crypto,
  };
  return {
    globals: { ...globals, globalThis: whole, global: whole },
    require(asked) {
      const name = asked.replace(/^node:/, '');
      if (Object.hasOwn(modules, name)) return modules[name];
      return harmless.has(name.split('/')[0] as string) ? real(asked) : refuse(asked);
    },
  };
}

/** Hashes are as they are; what is random is drawn from the node's own stream. */
function cryptoOf({ random }: Environment, real: object): object {
  const fill = <T extends ArrayBufferView>(view: T): T => {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    for (let place = 0; place < bytes.length; place++) bytes[place] = random.int(0, 255);
    return view;
  };
  const randomUUID = (): string => {
    const bytes = fill(Buffer.alloc(16));
    bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  };
  const own = {
    randomBytes: (size: number) => fill(Buffer.alloc(size)),
    randomInt: (min: number, max?: number) => (max === undefined ? random.int(0, min - 1) : random.int(min, max - 1)),
    randomFillSync: fill,
    getRandomValues: fill,
    randomUUID,
  };
  return { ...real, ...own, webcrypto: own };
}
