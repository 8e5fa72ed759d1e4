/** The determinism check of a simulated crash test. Its failure is executed twice before a replay command is offered for it. */
import type { RunResult } from '../../harness/core/model/finding.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { firstDifferenceOfService } from '../../harness/run/first-difference.ts';
import { type RunConfig, runOnce } from '../../harness/run/run.ts';
import { type CrashTestOptions, crashTest } from '../../harness/service/crash/explore.ts';
import { violationOf } from '../../harness/suite/results/runs.ts';

interface Repeatable {
  /** For the first execution. */
  readonly options: CrashTestOptions;
  /**
   * Tries the same points again, without showing progress.
   *
   * @throws HarnessError if the second execution differs from `first`
   */
  repeat(config: RunConfig, first: RunResult): Promise<void>;
}

export function repeatable(options: CrashTestOptions): Repeatable {
  let chosen: readonly string[] = [];
  const choose: CrashTestOptions['choose'] = (points, notes, named) => {
    const result = options.choose(points, notes, named);
    chosen = result.map(({ id }) => id);
    return result;
  };
  const driver = crashTest({
    ...options,
    choose: (points) => chosen.flatMap((id) => points.find((point) => point.id === id) ?? []),
    status() {},
    tried() {},
    counted() {},
  });
  return {
    options: { ...options, choose },
    async repeat(config, first) {
      const second = await runOnce({ ...config, driver });
      if (second.interrupted || second.hash === first.hash) return;
      const difference = await firstDifferenceOfService((createWorld) => runOnce({ ...config, driver, createWorld }));
      throw new HarnessError({
        code: 'broken',
        message: `The run is not deterministic; ${difference}. One execution failed: ${violationOf(first)}`,
        hint: 'It cannot be replayed. Remove the cause, or test the service on containers.',
      });
    },
  };
}
