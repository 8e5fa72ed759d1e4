/** What the results of a backend's health checks, oldest first, allow the proxy to do. */

export type CheckResult = 'passed' | 'failed';

/** Equal results in a row. */
interface Streak {
  readonly result: CheckResult;
  length: number;
}

export function failuresAtEnd(results: readonly CheckResult[]): number {
  const last = streaksOf(results).at(-1);
  return last?.result === 'failed' ? last.length : 0;
}

/**
 * The backend was removed, and has passed checks since, but never `rise` in a row. With `fall: 2` and `rise: 2`, that is so after
 * failed, failed, passed, failed, passed.
 */
export function isStillRising(results: readonly CheckResult[], fall: number, rise: number): boolean {
  const streaks = streaksOf(results);
  const removal = streaks.findLastIndex(({ result, length }) => result === 'failed' && length >= fall);
  if (removal < 0) return false;
  const passes = streaks.slice(removal).filter(({ result }) => result === 'passed');
  return passes.length > 0 && passes.every(({ length }) => length < rise);
}

function streaksOf(results: readonly CheckResult[]): Streak[] {
  const streaks: Streak[] = [];
  for (const result of results) {
    const last = streaks.at(-1);
    if (last?.result === result) last.length++;
    else streaks.push({ result, length: 1 });
  }
  return streaks;
}
