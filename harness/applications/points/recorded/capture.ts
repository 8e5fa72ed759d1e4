/** Runs the suite once, and notes the state before each request, its calls and its changes. */

import { serviceOf } from '#harness/core/faults/topology';
import { milliseconds } from '#harness/core/model/define';
import type { Call, Nanos } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import type { Observer } from '../../changes/observer.ts';
import { isWrite as asksToWrite, type Exchange } from '../../record/capture/exchange.ts';
import type { Suite, SuiteEnd } from '../../record/command/suite.ts';
import { type Background, inSendingOrder, ownCalls } from '../calls/traffic.ts';
import type { Executor } from '../execute/executor.ts';
import { watchDelayedWork } from '../learn/warm-up.ts';
import type { Captured } from './model.ts';
import { secretsOf } from './secrets.ts';

/** No call contains it, unlike the fresh name of a written flow. */
export const suiteKey = 'suite-100001';

/** A write's answer is held back until its calls pause, so that its clean-up is not taken for the work of the next request. */
const cleanUp = { quiet: milliseconds(25), limit: milliseconds(300) };

export interface Capture {
  readonly requests: readonly Captured[];
  /** The calls between the requests and after the last one, without the background traffic. */
  readonly between: readonly Call[];
  /** How long the work of a request may pause. */
  readonly pause: Nanos;
  readonly end: SuiteEnd;
}

type Timed = Omit<Captured, 'calls'> & { readonly from: Nanos; readonly to: Nanos };

export async function capture(executor: Executor, observer: Observer, suite: Suite): Promise<Capture> {
  const { controls } = executor;
  const { stack } = controls.connect();
  const since = executor.now();
  const timed: Timed[] = [];
  function learnSecrets(exchange: Exchange): void {
    for (const secret of secretsOf(exchange)) stack?.learnSecret(secret);
  }

  const end = await suite.record(controls, async (sent) => {
    learnSecrets(sent);
    const { stores: seeded } = await observer.drain();
    const mark = await observer.mark();
    const from = executor.now();
    return async (exchange) => {
      const answeredAt = executor.now();
      learnSecrets(exchange);
      const isQuiet = (): Promise<boolean> =>
        executor.calls.flush().then(() => executor.isQuiet(from, suiteKey, cleanUp.quiet));
      if (asksToWrite(exchange)) await executor.until(isQuiet, cleanUp.limit);
      const { stores, providers } = await observer.drain();
      const changes = [...stores, ...providers];
      const hasChangedFiles = await observer.hasChangedFiles();
      timed.push({ exchange, mark, seeded, changes, hasChangedFiles, answeredAt, from, to: executor.now() });
    };
  });

  const pause = await watchDelayedWork(executor, since, suiteKey);
  timed.sort((a, b) => a.from - b.from);
  const sorted = withCalls(timed, inSendingOrder(executor.answeredSince(since)), executor.background);
  return { ...withoutWorkers(sorted, controls.clientNodes), pause, end };
}

/** A long poll ends its turn early, so each call belongs to the last request that began before it. */
function withCalls(
  timed: readonly Timed[],
  calls: readonly Call[],
  background: Background,
): Pick<Capture, 'requests' | 'between'> {
  let latest = -1;
  const byRequest = groupBy(calls, ({ sentAt }) => {
    while ((timed[latest + 1]?.from ?? Number.POSITIVE_INFINITY) <= sentAt) latest++;
    const request = timed[latest];
    return request !== undefined && sentAt <= request.to ? request : undefined;
  });
  const callsOf = (request: Timed | undefined): readonly Call[] =>
    ownCalls(byRequest.get(request) ?? [], suiteKey, background);
  return { requests: timed.map((request) => ({ ...request, calls: callsOf(request) })), between: callsOf(undefined) };
}

/** A worker does the job of one request while the suite sends the next. It takes its work from a poll, and no requests. */
export function withoutWorkers(
  { requests, between }: Pick<Capture, 'requests' | 'between'>,
  clientNodes: readonly string[],
): Pick<Capture, 'requests' | 'between'> {
  const all = [...between, ...requests.flatMap(({ calls }) => calls)];
  const isPoll = (call: Call): boolean => 'isPoll' in call && call.isPoll === true;
  const called = all.map(({ to }) => to);
  const requested = requests.flatMap(({ exchange }) => exchange.to?.service ?? []);
  const serving = new Set([...clientNodes, ...called, ...requested].map(serviceOf));
  const workers = new Set(
    all.filter((call) => isPoll(call) && !serving.has(serviceOf(call.from))).map(({ from }) => from),
  );
  const isJob = (call: Call): boolean => isPoll(call) || workers.has(call.from);
  return {
    requests: requests.map((request) => ({ ...request, calls: request.calls.filter((call) => !isJob(call)) })),
    between: [...between, ...requests.flatMap(({ calls }) => calls.filter(isJob))],
  };
}
