/** Stops a simulated run in Node's inspector. Simulated time does not advance meanwhile, so nothing times out. */

import inspector from 'node:inspector';
import * as read from '../../controller/options/values.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { Nanos, WorldKind } from '../../harness/core/model/types.ts';
import { parseDuration } from '../../harness/core/util/duration.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import { createSimWorld } from '../../harness/worlds/sim/world.ts';
import type { Screen } from '../../reports/reporter.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';

export interface BreakFlags {
  readonly breakAt?: string;
  readonly inspectPort?: string;
}

export interface Breakpoint {
  /** Creates the world of the run. */
  readonly createWorld: WorldFactory;
  /** Call it with each line of the history. */
  onLine(line: string): void;
  /** Closes the inspector, and says so if the run ended before the breakpoint. */
  close(): void;
}

const defaultPort = '9229';

/** Opens the inspector on loopback. @throws HarnessError if a flag is invalid or the port is in use */
export function openBreakpoint(flags: BreakFlags, target: Target, world: WorldKind, stderr: Screen): Breakpoint {
  const { breakAt, inspectPort = defaultPort } = flags;
  if (breakAt === undefined) throw usageError('--inspect-port needs a place to stop at.', 'Add --break-at.');
  if (world !== 'sim')
    throw usageError('--break-at is for the simulator only: containers run in real time.', 'Add `-w sim`.');
  const operation = /^op(\d+)$/.exec(breakAt)?.[1];
  const time = operation === undefined ? timeOf(breakAt) : undefined;
  const place = time === undefined ? `operation ${operation}` : formatDuration(time);
  const port = read.wholeNumber(0, 65_535)(inspectPort, '--inspect-port');
  // With `node --inspect`, it is open already.
  const isOwn = inspector.url() === undefined;
  if (isOwn) inspector.open(port, '127.0.0.1');
  if (inspector.url() === undefined) {
    throw usageError(
      `The inspector cannot listen on port ${port}.`,
      'Choose another one with --inspect-port, or 0 for any free port.',
    );
  }
  let hasStopped = false;
  const stop = (): void => {
    hasStopped = true;
    stderr.write(`Stopped at ${place}. Attach a debugger to ${inspector.url()}, for example from chrome://inspect.\n`);
    inspector.waitForDebugger();
    // biome-ignore lint/suspicious/noDebugger: stopping here is what --break-at is for
    debugger; // Simulated time is stopped. Set breakpoints in your own files, and resume.
  };
  const onTime = (now: Nanos | undefined): void => {
    if (!hasStopped && time !== undefined && now !== undefined && now >= time) stop();
  };
  return {
    async createWorld(options) {
      if (!isSystem(target)) return createSimWorld({ ...options, trace: (_, now) => onTime(now) });
      const { createServiceWorld } = await import('../../harness/worlds/sim/services/world.ts');
      return createServiceWorld(options, ({ now }) => onTime(now));
    },
    onLine(line) {
      if (hasStopped || operation === undefined) return;
      const { t, index } = JSON.parse(line) as { readonly t: string; readonly index?: number };
      if (t === 'invoke' && index === Number(operation)) stop();
    },
    close() {
      if (isOwn) inspector.close();
      if (!hasStopped) stderr.write(`The run ended before ${place}, so it did not stop.\n`);
    },
  };
}

function timeOf(text: string): Nanos {
  const time = parseDuration(text);
  if (time !== undefined) return time;
  throw usageError(
    `--break-at does not take \`${text}\`.`,
    'Give a simulated time such as 2.5s, or the number of an operation such as op17.',
  );
}

const usageError = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message, hint });
