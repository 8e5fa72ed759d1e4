/** Runs a user's test suite against the run's stack, and shows each of its requests to a watcher. */

import { formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { Controls } from '#harness/core/model/driver';
import type { Nanos } from '#harness/core/model/types';
import { HarnessError } from '#harness/core/util/errors';
import type { Ports } from '../capture/ports.ts';
import { openProxy, type Watch } from '../capture/proxy.ts';
import { createTurns } from '../capture/turns.ts';
import { openAccess } from './access.ts';
import { runCommand } from './command.ts';

export interface Suite {
  /**
   * Takes the host ports until the recording ends, or until the returned function is called.
   *
   * @throws HarnessError if one is in use
   */
  reserve?(): Promise<() => void>;
  /**
   * @param limit the suite is stopped after this long
   * @throws HarnessError if no request arrived, and any error of `watch`
   */
  record(controls: Controls, watch: Watch, limit?: Nanos): Promise<SuiteEnd>;
}

export interface SuiteEnd {
  /** A sentence, if the suite failed or was stopped. */
  readonly failure: string | undefined;
  /** It ended with an error before the limit. */
  readonly hasFailed: boolean;
  /** Some of its requests to the application used HTTPS, and so were not recorded. */
  readonly usedHttps: boolean;
}

export interface SuiteCommand {
  readonly words: readonly string[];
  readonly folder: string;
}

const pollInterval = milliseconds(50);
const portHint = 'Name the service and its HTTP port in a config file, with `clientNodes` and `ports`.';

/** Two runs of this process may need the same host ports. */
const takeTurn = createTurns();

export function createSuite(command: SuiteCommand, openPorts: () => Promise<Ports>): Required<Suite> {
  let reserved: Ports | undefined;
  async function reserve(): Promise<Ports> {
    const endTurn = await takeTurn();
    const opened = await openPorts().catch((error: unknown) => {
      endTurn();
      throw error;
    });
    const ports: Ports = {
      ...opened,
      close() {
        if (reserved === ports) reserved = undefined;
        opened.close();
        endTurn();
      },
    };
    reserved = ports;
    return ports;
  }
  return {
    reserve: async () => (await reserve()).close,
    async record(controls, watch, limit = Number.POSITIVE_INFINITY) {
      const ports = reserved ?? (await reserve());
      return record(command, ports, controls, watch, limit).finally(ports.close);
    },
  };
}

async function record(
  { words, folder }: SuiteCommand,
  ports: Ports,
  controls: Controls,
  watch: Watch,
  limit: Nanos,
): Promise<SuiteEnd> {
  const connection = controls.connect();
  const watcher = watcherOf(watch);
  const statuses = new Set<number>();
  const proxy = await openProxy(
    () => connection.address(connection.node),
    ({ status }) => statuses.add(status),
    { watch: watcher.watch },
  );
  const access = await openAccess(ports, proxy, connection);
  const stop = new AbortController();
  const { variables } = access;
  const running = runCommand(words, { folder, variables, signal: stop.signal, isInteractive: false });
  let isOver = false;
  const over = Promise.allSettled([running]).then(async () => {
    if (!stop.signal.aborted) await proxy.settled();
    isOver = true;
  });
  const deadline = controls.cluster.now() + limit;
  let isLate = false;
  try {
    // The run's own sleep notices Ctrl-C.
    while (!isOver && !isLate && watcher.errors.length === 0) {
      isLate = controls.cluster.now() >= deadline;
      await controls.sleep(pollInterval);
    }
    stop.abort();
    await over;
    // A write in flight would otherwise change the stores unobserved.
    if (isLate) await proxy.settled();
  } finally {
    stop.abort();
    await over;
    proxy.close();
    await access.close();
    await watcher.idle();
  }
  if (watcher.errors.length > 0) throw watcher.errors[0];
  const ending = await running;
  const hasFailed = ending !== undefined && !isLate;
  let failure: string | undefined;
  if (hasFailed) failure = failureOf(ending, [...access.skipped]);
  if (isLate)
    failure = `The suite was stopped after ${formatDuration(limit)}, to leave a part of --budget for the points.`;
  const usedHttps = access.usedTls();
  const isSentToHttps = usedHttps && [...statuses].every((status) => status >= 300);
  if (statuses.size > 0 && !isSentToHttps) return { failure, hasFailed, usedHttps };
  const { code, message, hint } = access.nothingRecorded('the suite', portHint);
  throw new HarnessError({
    code,
    message: failure === undefined ? message : `${failure} ${message}`,
    hint: hasFailed ? `See its output above, and check the command. ${hint}` : hint,
  });
}

function failureOf(ending: string, skipped: readonly string[]): string {
  const failure = `The suite ended with ${ending}.`;
  return skipped.length === 0 ? failure : `${failure} pitchpole skipped its \`${skipped.join('`, `')}\`.`;
}

/** Keeps the errors of `watch`, and makes one call at a time: a slow request ends during the turn of another. */
function watcherOf(watch: Watch): {
  readonly watch: Watch;
  readonly errors: readonly unknown[];
  idle(): Promise<unknown>;
} {
  const errors: unknown[] = [];
  const takeCall = createTurns();
  async function call<Result>(work: () => Promise<Result>): Promise<Result> {
    const endCall = await takeCall();
    try {
      if (errors.length === 0) return await work();
    } catch (error) {
      errors.push(error);
    } finally {
      endCall();
    }
    throw new Error('the recording has ended');
  }
  return {
    errors,
    idle: takeCall,
    async watch(sent) {
      const onAnswer = await call(() => watch(sent));
      return (answered) => call(() => onAnswer(answered));
    },
  };
}
