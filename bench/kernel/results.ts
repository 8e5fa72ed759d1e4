/**
 * Turns the output of `driver.py` into results. After a crash, a halt or a hang, a new driver goes on with the next
 * test.
 */

export interface Result {
  readonly test: string;
  readonly outcome: string;
  /** How many of its subtests were skipped. */
  readonly skips: number;
  readonly gaps: readonly string[];
  readonly output: readonly string[];
}

/** A running driver. */
export interface Driver {
  readonly lines: AsyncIterable<string>;
  stop(): void;
}

/** In real time. The driver's own limit does not help if simulated time does not advance. */
const limitMs = 120_000;

export function markOf(line: string): { kind: string; text: string } {
  const [, kind = '', text = ''] = /^@@ (\w+) (.*)$/.exec(line) ?? [];
  return { kind, text };
}

export async function* runTests(
  tests: readonly string[],
  start: (tests: readonly string[]) => Driver,
): AsyncGenerator<Result> {
  for (let done = 0; done < tests.length;) {
    const driver = start(tests.slice(done));
    const watchdog = setTimeout(driver.stop, limitMs);
    let [output, gaps] = [[] as string[], new Set<string>()];
    let hasStarted = false;
    const finish = (outcome: string): Result => resultOf(tests[done++] as string, outcome, [...gaps], output);
    for await (const line of driver.lines) {
      const { kind, text } = markOf(line);
      if (kind === 'start') {
        [output, gaps, hasStarted] = [[], new Set(), true];
        watchdog.refresh();
      } else if (kind === 'end') {
        yield finish(text);
        [output, gaps] = [[], new Set()];
      } else if (kind === 'gap') gaps.add(text);
      else if (line !== '') output.push(line);
    }
    clearTimeout(watchdog);
    if (!hasStarted) throw new Error(`The driver did not start a test:\n${output.join('\n')}`);
    if (done < tests.length) yield finish('ended the run');
  }
}

function resultOf(test: string, outcome: string, gaps: readonly string[], output: readonly string[]): Result {
  // A skipped test of Go exits with 0.
  const isSkipped = outcome === 'passed' && output.some((line) => line.startsWith(`--- SKIP: ${test} (`));
  const skips = output.filter((line) => /^\s*--- SKIP: /.test(line)).length;
  return { test, outcome: isSkipped ? 'skipped' : outcome, skips, gaps, output };
}
