import { isError } from '../../service/actions/answers.ts';
import { type Assessment, baselinesFor } from './check/assess.ts';
import type { FlowRunner } from './execute/flows.ts';
import { type ExecutionOptions, execute } from './execute/schedule.ts';
import type { Baselines } from './learn/baselines.ts';
import { type Baseline, type Execution, type FlowPoint, injectionOf } from './model.ts';
import { hasWaited } from './plan/holds.ts';

/** How often a request may pass the trap before its point is given up. */
const maxMisses = 3;
export const notInjected = `the fault was not injected: ${maxMisses} requests did not make this call`;

interface TryOptions {
  readonly watch: Watcher;
  readonly isThorough?: boolean;
  /** Gives the application time to repair the difference. */
  readonly isPatient?: boolean;
  /** The try that this one is to confirm. */
  readonly earlier?: Execution;
}

/** Executes the point's schedule, and compares it with the baselines. Resolves to the reason if that proves nothing. */
export async function tryOnce(
  baselines: Baselines,
  point: FlowPoint,
  { watch, earlier, isThorough = false, isPatient = false }: TryOptions,
): Promise<Assessment | string> {
  const isRepaired = (soFar: Execution): boolean =>
    baselinesFor(point, soFar)
      .map((baseline) => baselines.compare(soFar, baseline))
      .some(({ runs, differences }) => runs.length > 0 && differences.length === 0);
  const tried = await executePoint(baselines.flows, point, { isThorough, ...(isPatient && { isRepaired }) }, earlier);
  if (typeof tried === 'string') return tried;
  const assessment = await baselines.assess(point, tried);
  watch(assessment);
  return assessment;
}

/**
 * Resolves to the reason if no execution proves anything.
 *
 * @param earlier the try that this one is to confirm. A request that has only now failed cannot refute it.
 */
export async function executePoint(
  flows: FlowRunner,
  point: FlowPoint,
  options: ExecutionOptions,
  earlier?: Execution,
): Promise<Execution | string> {
  const errorsIn = ({ operations }: Execution): number => operations.filter(isError).length;
  const overtakes = earlier !== undefined && !hasWaited(point, earlier);
  let reason = notInjected;
  for (let misses = 0; misses < maxMisses; misses++) {
    const tried = await execute(flows, point.schedule, { ...options, point, overtakes });
    if (tried.snapshots.length === 0) continue;
    if (earlier === undefined || errorsIn(tried) <= errorsIn(earlier)) return tried.injected?.inconclusive ?? tried;
    reason = 'a request of the later tries got a server error or no answer';
  }
  return reason;
}

/** Receives each try of a point, as soon as it has been compared. */
export type Watcher = (assessment: Assessment) => void;

/** Tries the point without its reads, if they could show nothing more. They are sent only if the rows differ. */
export async function tryFirst(
  baselines: Baselines,
  point: FlowPoint,
  watch: Watcher,
): Promise<{ readonly point: FlowPoint; readonly first: Assessment | string }> {
  const quick = await baselines.quickest(point);
  // A second kill would cost more than the reads.
  if (quick === point || injectionOf(point)?.site.fault === 'kill-after')
    return { point, first: await tryOnce(baselines, point, { watch }) };
  const others: Baseline[] = [];
  for (const baseline of point.baselines) others.push(await baselines.quickest(baseline));
  const unread = { ...quick, baselines: others };
  const first = await tryOnce(baselines, unread, { watch });
  // The try or one of its baselines may have changed a file.
  const doRowsSuffice = (await baselines.quickest(point)) !== point;
  if (typeof first === 'string' || (first.kind === 'same' && doRowsSuffice)) return { point: unread, first };
  const second = await tryOnce(baselines, point, { watch, earlier: first.tried });
  // A difference that comes and goes is still a suspicion.
  return { point, first: typeof second !== 'string' && isUsual(second) && !isUsual(first) ? first : second };
}

export const isUsual = ({ kind, wrongAnswer }: Assessment): boolean => kind === 'same' && wrongAnswer === undefined;
