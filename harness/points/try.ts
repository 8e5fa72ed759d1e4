import { type Assessment, baselinesFor } from './check/assess.ts';
import { execute } from './execute/schedule.ts';
import type { Baselines } from './learn/baselines.ts';
import { type Baseline, type Execution, type FlowPoint, injectionOf } from './model.ts';

/** How often a request may pass the trap before its point is given up. */
const maxMisses = 3;
export const notInjected = `the fault was not injected: ${maxMisses} requests did not make this call`;

/** Executes the point's schedule, and compares it with the baselines. Resolves to the reason if that proves nothing. */
export async function tryOnce(
  baselines: Baselines,
  point: FlowPoint,
  { isThorough = false, isPatient = false } = {},
): Promise<Assessment | string> {
  const isRepaired = (soFar: Execution): boolean =>
    baselinesFor(point, soFar)
      .map((baseline) => baselines.compare(soFar, baseline))
      .some(({ runs, differences }) => runs.length > 0 && differences.length === 0);
  for (let misses = 0; misses < maxMisses; misses++) {
    const tried = await execute(baselines.flows, point.schedule, {
      point,
      isThorough,
      ...(isPatient && { isRepaired }),
    });
    if (tried.snapshots.length > 0) return tried.injected?.inconclusive ?? baselines.assess(point, tried);
  }
  return notInjected;
}

/** Tries the point without its reads, if they could show nothing more. They are sent only if the rows differ. */
export async function tryFirst(
  baselines: Baselines,
  point: FlowPoint,
): Promise<{ readonly point: FlowPoint; readonly first: Assessment | string }> {
  const quick = await baselines.quickest(point);
  // A second kill would cost more than the reads.
  if (quick === point || injectionOf(point)?.site.fault === 'kill-after')
    return { point, first: await tryOnce(baselines, point) };
  const others: Baseline[] = [];
  for (const baseline of point.baselines) others.push(await baselines.quickest(baseline));
  const unread = { ...quick, baselines: others };
  const first = await tryOnce(baselines, unread);
  if (typeof first === 'string' || first.kind === 'same') return { point: unread, first };
  const second = await tryOnce(baselines, point);
  // A difference that comes and goes is still a suspicion.
  return { point, first: typeof second !== 'string' && isUsual(second) ? first : second };
}

export const isUsual = ({ kind, wrongAnswer }: Assessment): boolean => kind === 'same' && wrongAnswer === undefined;
