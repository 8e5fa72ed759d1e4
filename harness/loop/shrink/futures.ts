/**
 * Finds when a failure became inevitable. The failing run is forked at many moments, and the share of forks that still fail is
 * measured for each moment.
 *
 * The faults and the operations stay the same. Only chance differs: delays, random timeouts, and which sectors survive a power
 * cut.
 */
import type { FutureMoment } from '../../core/model/finding.ts';
import type { Nanos } from '../../core/model/types.ts';
import { runScript, type ScriptSetup, type SeededScript } from './seeded-script.ts';

export interface FuturesOptions {
  /** The number of evenly spaced moments. Default: 40. */
  readonly moments?: number;
  /** The number of forks per moment. Default: 25. */
  readonly futures?: number;
  readonly signal?: AbortSignal;
  progress?(done: number, of: number): void;
}

/** @param until when the run failed or ended */
export async function futuresOf(
  options: ScriptSetup & { readonly anomaly: string },
  seeded: SeededScript,
  until: Nanos,
  { moments = 40, futures = 25, signal, progress }: FuturesOptions = {},
): Promise<readonly FutureMoment[]> {
  const results: FutureMoment[] = [];
  for (let index = 0; index < moments; index++) {
    const at = Math.round((until * index) / (moments - 1));
    let failed = 0;
    for (let salt = 1; salt <= futures; salt++) {
      if (signal?.aborted === true) return results;
      const run = await runScript({ ...options, fork: { at, salt } }, seeded);
      if (run.valid === 'invalid' && run.anomalies.includes(options.anomaly)) failed++;
      progress?.(index * futures + salt, moments * futures);
    }
    results.push({ at, failed, of: futures });
  }
  return results;
}
