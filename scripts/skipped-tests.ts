/**
 * A Vitest reporter that keeps skipped tests from going unnoticed. With `PITCHPOLE_FORBID_SKIPS=1`, a skipped test fails the run.
 * The exception is a test with `needs ../shared` in its title, if that folder is missing: its data is not ours to distribute.
 */
import { existsSync } from 'node:fs';
import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node';
import { isSample } from '../test/testing/sample.ts';
import { sharedFolder } from '../test/testing/shared.ts';

/** Vitest marks these as skipped too. */
export const isLeftOut = ({ tags }: TestCase): boolean => isSample && tags.includes('release');

export const lacksData = ({ fullName }: TestCase): boolean =>
  fullName.includes('needs ../shared') && !existsSync(sharedFolder);

export default class SkippedTests implements Reporter {
  private selection: RegExp | undefined;

  onInit(vitest: Vitest): void {
    this.selection = vitest.config.testNamePattern;
  }

  onTestRunEnd(modules: readonly TestModule[], _errors: unknown, reason: string): void {
    // A failed hook skips the tests of its suite. That is not a second problem.
    if (reason !== 'passed') return;
    // Vitest also marks the tests that `-t` leaves out as skipped.
    const tests = modules
      .flatMap((module) => [...module.children.allTests()])
      .filter((test) => !isLeftOut(test))
      .filter(({ fullName }) => this.selection?.test(fullName.replaceAll(' > ', ' ')) ?? true);
    const skipped = tests.filter((test) => test.result().state === 'skipped');
    const unexpected = skipped.filter((test) => !lacksData(test));
    const tolerated = skipped.length - unexpected.length;
    if (tolerated > 0) console.log(`Skipped the tests that need ../shared, which does not exist (${tolerated}).`);

    if (process.env.PITCHPOLE_FORBID_SKIPS !== '1') {
      const files = [...new Set(unexpected.map(({ module }) => module.relativeModuleId))].join(', ');
      if (files !== '')
        console.log(`Skipped the tests that need root, Linux or a missing tool (${unexpected.length}): ${files}.`);
      return;
    }
    for (const test of unexpected) console.error(`✕ Skipped, although skipping is forbidden: ${describe(test)}`);
    if (tests.length === 0) console.error('✕ No test ran. Check the file names and the `-t` pattern.');
    if (unexpected.length > 0 || tests.length === 0) process.exitCode = 1;
    // The exit code of a skipped stage (see stages.mjs), so that a run of no tests is not reported as passed.
    else if (tolerated === tests.length) process.exitCode = 75;
  }
}

function describe(test: TestCase): string {
  const result = test.result();
  const note = result.state === 'skipped' && result.note !== undefined ? ` (${result.note})` : '';
  return `${test.module.relativeModuleId} > ${test.fullName}${note}`;
}
