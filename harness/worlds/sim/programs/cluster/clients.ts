/**
 * The process in which the harness, the clients and the target's hooks run, and the run's clock. Every promise of this
 * world is resolved in an event of that process, so the code that awaits it has a simulated network and clock.
 */
import realProcess from 'node:process';
import { milliseconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import { clientsId } from '#harness/core/model/world';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import type { StartClock } from '#harness/worlds/common/start-up/model';
import { eventCode } from '../../fingerprint.ts';
import type { ProgramHost } from '../host.ts';
import type { Kernel } from '../kernel.ts';
import type { Program } from '../machine.ts';
import type { ProgramProcess } from '../process.ts';

export interface Clients extends Pick<StartClock, 'sleep' | 'within' | 'pollInterval'> {
  readonly host: ProgramHost;
  /** The run's clock, which stands at 0 until `begin`. */
  now(): Nanos;
  begin(): void;
  hasBegun(): boolean;
  /** Runs `action` in the clients' process. Delays also pass before `begin`. */
  after(delay: Nanos, action: () => void): void;
  /** Hashes `what`, and runs `action` outside any process. Use it to start, end or change other processes. */
  act<T>(what: string, action: () => T): Promise<T>;
  /** Runs the simulation until `work`, which starts in the clients' process, has settled. */
  complete<T>(work: () => Promise<T>): Promise<T>;
}

export function createClients(kernel: Kernel, program: Program): Clients {
  const { scheduler, loop, journal } = kernel;
  const host = kernel.addHost({
    id: clientsId,
    program,
    hasExactClock: true,
    observer: {
      printed: (stream, line) => void realProcess[stream].write(`${line}\n`),
      exited: (status, error) => loop.fail(exitError(status, error)),
    },
  });
  host.restart();
  const process = host.process as ProgramProcess;
  let zero: Nanos | undefined;
  const after: Clients['after'] = (delay, action) =>
    process.postAt(scheduler.now + Math.ceil(delay), () => {
      try {
        action();
      } catch (error) {
        // This is the harness's own code, whose error must not be taken for that of a driver.
        loop.fail(error);
      }
    });
  return {
    host,
    now: () => (zero === undefined ? 0 : scheduler.now - zero),
    begin() {
      zero = scheduler.now;
    },
    hasBegun: () => zero !== undefined,
    after,
    sleep: (duration) => new Promise((resolve) => after(duration, resolve)),
    within: (limit, work) =>
      new Promise((resolve, reject) => {
        after(limit, () => resolve(undefined));
        Promise.resolve(work).then(resolve, reject);
      }),
    pollInterval: (waited) => Math.min(milliseconds(500), Math.max(milliseconds(10), waited / 10)),
    act: (what, action) =>
      new Promise((resolve, reject) => {
        const perform = (): void => {
          journal.note(eventCode.fault, host, what);
          try {
            const result = action();
            process.post(() => resolve(result));
          } catch (error) {
            process.post(() => reject(error));
          }
        };
        scheduler.at(scheduler.now, perform, undefined);
      }),
    async complete<T>(work: () => Promise<T>) {
      let result: Promise<T> | undefined;
      let isSettled = false;
      const settle = (): void => {
        isSettled = true;
      };
      process.post(() => {
        result = work();
        result.then(settle, settle);
      });
      await loop.run(() => isSettled);
      return result as Promise<T>;
    },
  };
}

const exitError = (status: number | string, cause: unknown): unknown =>
  cause instanceof HarnessError
    ? cause
    : new HarnessError({
        code: 'bad-input',
        message:
          cause === undefined
            ? `The test's own code ended its process with status ${status}.`
            : `The test's own code threw an error that nothing caught: ${errorMessage(cause)}`,
        hint: 'Check the clients, actions and hooks in the config file. A connection needs a listener for its `error` event.',
        cause,
      });
