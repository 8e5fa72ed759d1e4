/**
 * Takes over the real process's `uncaughtException` and `unhandledRejection` events while a run lasts. An error
 * that escapes from a simulated program belongs to that program, so other listeners, such as a test runner's, must not
 * see it.
 */
import type { EventEmitter } from 'node:events';
import realProcess from 'node:process';

const origins = ['uncaughtException', 'unhandledRejection'] as const;
export type Origin = (typeof origins)[number];

export interface ErrorCatcher {
  /** Returns whether the error came from one of the catcher's programs. */
  claim(error: unknown, origin: Origin): boolean;
  /** Receives an error that no program caused, if it would otherwise end the real process. */
  fail(error: unknown): void;
}

type Listener = (...parameters: unknown[]) => void;

const emitter: EventEmitter = realProcess;
const catchers = new Set<ErrorCatcher>();
let restore: (() => void)[] = [];

/** Returns a function that removes the catcher. The earlier listeners return when the last one is removed. */
export function catchErrors(catcher: ErrorCatcher): () => void {
  if (catchers.size === 0) restore = [...origins.map(takeOver), silenceLateHandlers()];
  catchers.add(catcher);
  return () => {
    if (catchers.delete(catcher) && catchers.size === 0) for (const undo of restore) undo();
  };
}

function takeOver(origin: Origin): () => void {
  const others = emitter.rawListeners(origin) as Listener[];
  const route: Listener = (error, ...rest) => {
    for (const catcher of catchers) if (catcher.claim(error, origin)) return;
    if (others.length === 0) for (const catcher of catchers) catcher.fail(error);
    for (const listener of others) listener.call(emitter, error, ...rest);
  };
  emitter.removeAllListeners(origin).on(origin, route);
  return () => {
    emitter.off(origin, route);
    for (const listener of others) emitter.on(origin, listener);
  };
}

/** Without a listener, Node prints a warning when a program handles a rejection late. */
function silenceLateHandlers(): () => void {
  const ignore = (): void => {};
  emitter.on('rejectionHandled', ignore);
  return () => emitter.off('rejectionHandled', ignore);
}
