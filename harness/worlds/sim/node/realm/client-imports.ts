/**
 * A config file and its libraries, such as pg, are loaded normally, so the built-in modules that they import are the real
 * ones. In a process, the functions that clients commonly use lead to their simulated counterparts.
 */
import crypto from 'node:crypto';
import fs from 'node:fs';
import { performance } from 'node:perf_hooks';
import realProcess from 'node:process';
import timers from 'node:timers';
import timersPromises from 'node:timers/promises';
import {
  bindLateWhile,
  cryptoFunctions,
  pathFunctions,
  timerFunctions,
  timerPromises,
} from '#harness/worlds/common/late-binding';
import { subtleMethods } from '../modules/web-crypto.ts';
import { currentProcess, type NodeProcess, type Patch } from '../process.ts';
import { replaceInProcess, replaceMethod, undoAll } from '../replace.ts';

type Callable = (...parameters: unknown[]) => unknown;
type Functions = Record<string, Callable>;

const cryptoOf = (owner: NodeProcess): typeof crypto => owner.builtin('crypto');

const forward = (real: object, names: readonly string[], simulated: (owner: NodeProcess) => object): (() => void)[] =>
  names.map((name) =>
    replaceInProcess(real as Functions, name, (owner, parameters) =>
      (simulated(owner) as Functions)[name]?.(...parameters),
    ),
  );

/** The current process, if it is that of the clients. */
function currentClients(): NodeProcess | undefined {
  const owner = currentProcess();
  return owner?.launch.runsClients ? owner : undefined;
}

bindLateWhile(() => currentClients() !== undefined);

/** Keeps the properties of the function, such as `setTimeout[promisify.custom]`. */
const replaceInClients = (
  real: object,
  name: string,
  simulated: (owner: NodeProcess, parameters: unknown[]) => unknown,
): (() => void) =>
  replaceMethod(
    real as Functions,
    name,
    (original) =>
      new Proxy(original, {
        apply(_, self, parameters) {
          const owner = currentClients();
          return owner === undefined ? Reflect.apply(original, self, parameters) : simulated(owner, parameters);
        },
      }),
  );

export const clientImportsPatch: Patch = () =>
  undoAll([
    ...forward(timersPromises, timerPromises, (owner) => owner.builtin('timers/promises')),
    ...forward(crypto, cryptoFunctions, cryptoOf),
    ...forward(crypto.webcrypto, ['getRandomValues', 'randomUUID'], cryptoOf),
    ...forward(crypto.subtle, [...subtleMethods.keys()], (owner) => cryptoOf(owner).subtle),
    replaceInProcess(performance, 'now', (owner) => owner.clock.uptime() / 1e6),
    ...timerFunctions.map((name) =>
      replaceInClients(timers, name, (owner, parameters) => owner.builtin<Functions>('timers')[name]?.(...parameters)),
    ),
    replaceInClients(realProcess, 'hrtime', (owner, [start]) => owner.process.hrtime(start as [number, number])),
    replaceInClients(realProcess.hrtime, 'bigint', (owner) => owner.process.hrtime.bigint()),
    ...pathFunctions.flatMap(readingAtOnce),
  ]);

/**
 * A driver may look at the host, as for `/.dockerenv`, and keep the answer. Simulated time must not pass meanwhile, or the first
 * run would differ from the later ones.
 */
function readingAtOnce(name: string): (() => void)[] {
  const read = async (parameters: unknown[]): Promise<unknown> =>
    (fs as unknown as Functions)[`${name}Sync`]?.(...parameters);
  return [
    replaceInClients(fs.promises, name, (_, parameters) => read(parameters)),
    replaceInClients(fs, name, (owner, parameters) => {
      const callback = parameters.at(-1) as Callable;
      read(parameters.slice(0, -1)).then(
        (result) => owner.process.nextTick(callback, null, result),
        (error: unknown) => owner.process.nextTick(callback, error),
      );
    }),
  ];
}
