/** One run for several tests of points. Each gets a result and a stored history of its own, and they share the logs. */

import { join } from 'node:path';
import { sumBy } from 'es-toolkit';
import { linesOf } from '../../core/history/history.ts';
import { type RunResult, validityOf } from '../../core/model/finding.ts';
import type { History } from '../../core/model/types.ts';
import type { Checker, Verdict } from '../../core/model/verdict.ts';
import { type Explorer, withCrashesAfter } from '../../core/test/points.ts';
import type { RunStore } from '../../histories/store.ts';
import { crashesOf } from '../../run/crashes.ts';
import type { NamedTest } from '../../run/registry.ts';
import { type RunConfig, runOnce } from '../../run/run.ts';
import { storedRun } from '../stored-run.ts';

export interface Sharer extends NamedTest {
  readonly explorer: Explorer;
  /** The name of its history. */
  readonly file: string;
}

/** `owner` is the position of the test that the checker belongs to. The verdicts that every run gets have none. */
type OwnedVerdict = Verdict & { readonly owner?: number };

/** @param config that of the first test */
export async function runShared(
  sharers: readonly Sharer[],
  config: RunConfig,
  store: RunStore,
): Promise<readonly RunResult[]> {
  const [first, ...others] = sharers as readonly [Sharer, ...Sharer[]];
  const checkers = sharers.flatMap(({ test }, owner) =>
    test.scenario.checkers.map(
      (checker): Checker => ({ ...checker, check: (history): OwnedVerdict => ({ ...checker.check(history), owner }) }),
    ),
  );
  const driver = first.explorer.begin(others.map(({ explorer }) => explorer));
  const run = await storedRun(store, first.file, (output) =>
    runOnce({ ...config, scenario: { ...config.scenario, checkers }, driver, ...output }),
  );
  const ofOthers = sumBy(others, ({ explorer }) => explorer.share().operations);
  return sharers.map((sharer, position) => {
    const { explorer, file } = sharer;
    const history = historyOf(sharer, run.history);
    store.saveHistory(file, linesOf(history));
    const { points } = explorer.sweep();
    const verdicts = run.verdicts.flatMap(({ owner = position, ...verdict }: OwnedVerdict) =>
      owner === position ? verdict : [],
    );
    const doubts = doubtsOf(explorer, run.doubts, history, config);
    return {
      ...run,
      history,
      file,
      replayFile: join(store.folder, file),
      verdicts: explorer.end({ verdicts, history }),
      anomalies: [...new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ name }) => name)))].sort(),
      doubts,
      valid: validityOf(verdicts, doubts),
      // The suite's totals add these up.
      operations: sharer === first ? run.operations - ofOthers : explorer.share().operations,
      faults: history.faults.filter(({ options }) => points.some(({ id }) => id === options.point)).length,
    };
  });
}

/** A crash after another test's point is no doubt about this test. */
function doubtsOf(explorer: Explorer, ofRun: readonly string[], history: History, { scenario }: RunConfig): string[] {
  const ownCrashes = crashesOf(withCrashesAfter(explorer.sweep().points, history), scenario);
  const otherCrashes = crashesOf(history, scenario).filter((crash) => !ownCrashes.includes(crash));
  return [...explorer.share().doubts, ...ofRun.filter((doubt) => !otherCrashes.includes(doubt))];
}

function historyOf({ pattern, test }: NamedTest, history: History): History {
  const checkers = test.scenario.checkers.map(({ name }) => name);
  return { ...history, header: { ...history.header, pattern: pattern.id, test: test.name, checkers } };
}
