/**
 * Checks that a run replayed in another world injected the same faults.
 *
 * In an ordinary run, a skipped fault is harmless. Here it makes the run inconclusive, because the purpose of the replay is to
 * see what exactly these faults do.
 */
import { storedRoundsOf } from '../core/measure/episodes.ts';
import { type RunResult, validityOf } from '../core/model/finding.ts';
import type { History } from '../core/model/types.ts';

/** The nemeses that were injected, in order. */
export const injectedOf = ({ faults }: History): string[] =>
  faults
    .filter(({ skipped }) => skipped === undefined)
    .toSorted((a, b) => a.from - b.from)
    .map(({ nemesis }) => nemesis);

/** Adds a warning for each fault of the original that was not injected. The run can then still fail, but not pass. */
export function checkReplayedFaults<T extends RunResult & { readonly history: History }>(run: T, original: History): T {
  const warnings = [...run.doubts, ...missingFaults(run.history, original)];
  return { ...run, doubts: warnings, valid: validityOf(run.verdicts, warnings) };
}

function missingFaults(replayed: History, original: History): string[] {
  const injected = countOf(injectedOf(replayed));
  // How often a round injects a fault depends on timing.
  const wanted = storedRoundsOf(original) ? [...new Set(injectedOf(original))] : injectedOf(original);
  return [...countOf(wanted)].flatMap(([nemesis, expected]) => {
    const missing = expected - (injected.get(nemesis) ?? 0);
    if (missing <= 0) return [];
    const reason = replayed.faults.find((fault) => fault.nemesis === nemesis && fault.skipped !== undefined)?.skipped;
    const times = expected === 1 ? '' : ` ${missing} of ${expected} times`;
    return [`${nemesis} was not injected${times}: ${reason ?? 'the run ended first'}`];
  });
}

function countOf(names: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
