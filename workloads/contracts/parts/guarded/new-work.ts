/** The recovery of a mechanism that keeps no data: once the promised times have passed, a request is served again. */
import type { RecoveryControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { ContractService } from '#harness/service/contracts/contract';
import { isRateLimited } from '../completions.ts';
import { createNames } from '../dependency/keys.ts';
import { isOk } from '../history.ts';
import { breakerOf, untilHalfOpen } from './scenario.ts';

interface NewWork {
  next(): Invocation;
  /** Default: whether it succeeded. */
  isServed?(operation: Operation): boolean;
  /** What is wrong if it succeeded, but was not served. */
  readonly lacks?: string;
  /** For how long the promises let the service refuse it. */
  readonly refusedFor?: Nanos;
  /** The mechanism itself may answer HTTP 429. Otherwise that comes from a rate limit, which may last for any time. */
  readonly shedsLoad?: boolean;
}

/** Sends to the first client node, as the scenarios do. */
export async function completeNewWork(
  { clientNodes, send, sleep, mustServe }: RecoveryControls,
  service: ContractService,
  { next, isServed = isOk, lacks, refusedFor = 0, shedsLoad = false }: NewWork,
): Promise<void> {
  const invocation = (): Invocation => ({ node: clientNodes[0] as NodeId, ...next() });
  const isDone = (operation: Operation): boolean =>
    isServed(operation) || (!shedsLoad && isRateLimited(operation.completion));
  const first = await send(invocation());
  if (isDone(first)) return;
  const breaker = breakerOf(service);
  await sleep(refusedFor + (breaker === undefined ? 0 : untilHalfOpen(breaker)));
  await mustServe(invocation, isDone, lacks);
}

/** Returns a function that gives keys such as `key0001`, which neither an operation nor a fault has named. */
export function unusedKeys({ operations, faults }: History): () => string {
  const used = new Set([...operations.map(({ key }) => key), ...faults.map(({ options }) => options.contains)]);
  const nextKey = createNames('key');
  return () => {
    let key = nextKey();
    while (used.has(key)) key = nextKey();
    return key;
  };
}
