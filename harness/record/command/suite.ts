/** Runs a user's test suite against the run's stack, and shows each of its requests to a watcher. */

import { formatDuration } from '../../core/measure/format.ts';
import { milliseconds } from '../../core/model/define.ts';
import type { Controls } from '../../core/model/driver.ts';
import type { Nanos } from '../../core/model/types.ts';
import { suiteFailure } from '../../core/test/points.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { type Ports, routeTo } from '../capture/ports.ts';
import { openProxy, type Watch } from '../capture/proxy.ts';
import { createTurns } from '../capture/turns.ts';
import { nothingRecorded, runCommand } from './command.ts';
import { watchComposeCalls } from './compose-calls.ts';

export interface Suite {
  /**
   * Takes the host ports until the recording ends, or until the returned function is called.
   *
   * @throws HarnessError if one is in use
   */
  reserve?(): Promise<() => void>;
  /**
   * `failure` is a sentence, if the suite failed or was stopped.
   *
   * @param limit the suite is stopped after this long
   * @throws HarnessError if no request arrived, and any error of `watch`
   */
  record(controls: Controls, watch: Watch, limit?: Nanos): Promise<{ failure: string | undefined }>;
}

export interface SuiteCommand {
  readonly words: readonly string[];
  readonly folder: string;
}

const pollInterval = milliseconds(50);
const composeProblem = 'It calls `docker compose`, which does not reach the containers that pitchpole has started.';
const composeHint = 'Give the command that only runs the tests, and let fixtures use the published ports.';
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
      return { failure: await record(command, ports, controls, watch, limit).finally(ports.close) };
    },
  };
}

async function record(
  { words, folder }: SuiteCommand,
  ports: Ports,
  controls: Controls,
  watch: Watch,
  limit: Nanos,
): Promise<string | undefined> {
  const connection = controls.connect();
  const watcher = watcherOf(watch);
  let answers = 0;
  const proxy = await openProxy(
    () => connection.address(connection.node),
    () => answers++,
    { watch: watcher.watch },
  );
  ports.serve((client, to) => proxy.accept(client, routeTo(to, ports, connection)));
  const compose = watchComposeCalls();
  const stop = new AbortController();
  const variables = { BASE_URL: ports.url ?? proxy.url, PATH: compose.path };
  const running = runCommand(words, { folder, variables, signal: stop.signal, isInteractive: false });
  let isOver = false;
  const over = Promise.allSettled([running]).then(async () => {
    if (!stop.signal.aborted) await proxy.settled();
    isOver = true;
  });
  const deadline = controls.cluster.now() + limit;
  let [isLate, callsCompose] = [false, false];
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
    callsCompose = compose.wereMade();
    await compose.close();
    await watcher.idle();
  }
  if (watcher.errors.length > 0) throw watcher.errors[0];
  const ending = await running;
  const failure = isLate
    ? `${suiteFailure['was stopped']} after ${formatDuration(limit)}, to leave a part of --budget for the points.`
    : ending && `${suiteFailure.failed} ${ending}.`;
  if (answers > 0) return failure && callsCompose ? `${failure} ${composeProblem} ${composeHint}` : failure;
  const { code, message, hint } = nothingRecorded('the suite', proxy, ports, portHint);
  const sentences = [message, failure, callsCompose && composeProblem].filter(Boolean);
  const usualHint = ending && !isLate ? `See its output above, and check the command. ${hint}` : hint;
  throw new HarnessError({ code, message: sentences.join(' '), hint: callsCompose ? composeHint : usualHint });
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
