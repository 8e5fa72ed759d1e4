/**
 * A config file and its libraries, such as pg, are loaded normally, so the built-in modules that they import are the real
 * ones. In a process, the functions that clients commonly use lead to their simulated counterparts.
 */
import crypto from 'node:crypto';
import { performance } from 'node:perf_hooks';
import timersPromises from 'node:timers/promises';
import { subtleMethods } from '../modules/web-crypto.ts';
import type { NodeProcess, Patch } from '../process.ts';
import { replaceInProcess, undoAll } from '../replace.ts';

type Functions = Record<string, (...parameters: unknown[]) => unknown>;

const cryptoFunctions = ['randomUUID', 'randomBytes', 'randomInt', 'randomFill', 'randomFillSync', 'pbkdf2', 'scrypt'];

const cryptoOf = (owner: NodeProcess): typeof crypto => owner.builtin('crypto');

const forward = (real: object, names: readonly string[], simulated: (owner: NodeProcess) => object): (() => void)[] =>
  names.map((name) =>
    replaceInProcess(real as Functions, name, (owner, parameters) =>
      (simulated(owner) as Functions)[name]?.(...parameters),
    ),
  );

export const clientImportsPatch: Patch = () =>
  undoAll([
    ...forward(timersPromises, ['setTimeout', 'setImmediate', 'setInterval'], (owner) =>
      owner.builtin('timers/promises'),
    ),
    ...forward(crypto, cryptoFunctions, cryptoOf),
    ...forward(crypto.webcrypto, ['getRandomValues', 'randomUUID'], cryptoOf),
    ...forward(crypto.subtle, [...subtleMethods.keys()], (owner) => cryptoOf(owner).subtle),
    replaceInProcess(performance, 'now', (owner) => owner.clock.uptime() / 1e6),
  ]);
