/** A Vitest reporter that sends the result of each test file to `tally.mjs`, as a line of JSON. */
import { writeFileSync } from 'node:fs';
import type { Reporter, TestModule } from 'vitest/node';
import { isLeftOut, lacksData } from './skipped-tests.ts';

/** `stages.mjs` opens this pipe. */
const descriptor = 3;

export default class TallyReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    const { children, relativeModuleId: name } = module;
    const failedHooks = [module, ...children.allSuites()].flatMap((suite) => suite.errors());
    // A failed hook skips the tests of its suite. That is not a second problem.
    const skipped = failedHooks.length > 0 ? [] : [...children.allTests('skipped')].filter((test) => !isLeftOut(test));
    const failedTests = [...children.allTests('failed')];
    const result = {
      name,
      passed: [...children.allTests('passed')].length,
      lackingData: skipped.filter(lacksData).length,
      lackingTools: skipped.filter((test) => !lacksData(test)).length,
      failures: [
        ...failedHooks.map((error) => `${name}: ${summaryOf(error)}`),
        ...failedTests.map((test) => `${name} > ${test.fullName}: ${test.result().errors?.map(summaryOf).join('; ')}`),
      ],
    };
    writeFileSync(descriptor, `${JSON.stringify(result)}\n`);
  }
}

/** The output of the failed stage has all of it. */
const summaryOf = ({ message }: { readonly message: string }): string => message.replace(/\s+/g, ' ').slice(0, 300);
