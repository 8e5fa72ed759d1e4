/**
 * The simulator's kernel against tests that others wrote: those of Go's standard library and of CPython. Each runs in a
 * container without a network and in the simulator, on the same files. The goal is that 90% of those that pass on Linux
 * pass in the simulator. A skipped test counts as failed. Each failed one must note a gap, or be listed with its reason
 * in `bench/kernel/known`. It needs go and Docker. The results on Linux are cached.
 *
 *   npm run bench -- kernel [SUITE...] [--test REGEXP] [--seed N] [--output] [--linux]
 *
 * `--output` prints what the failed tests printed, and `--linux` what the tests printed on Linux.
 */

import { parseArgs } from 'node:util';
import { sum } from 'es-toolkit';
import { assert } from '../harness/core/util/errors.ts';
import { prepareFiles } from './kernel/files.ts';
import { readKnown } from './kernel/known.ts';
import { inSimulator, onLinux } from './kernel/places.ts';
import type { Result } from './kernel/results.ts';
import { suites } from './kernel/suites.ts';
import { printTable } from './shared/table.ts';

type Verdict = 'passed' | 'gap' | 'listed' | 'unexplained';

const { values, positionals } = parseArgs({
  options: {
    test: { type: 'string', default: '' },
    seed: { type: 'string', default: '1' },
    output: { type: 'boolean', default: false },
    linux: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const unknown = positionals.find((name) => !suites.includes(name));
assert(unknown === undefined, `there is no suite \`${unknown}\`. Choose from: ${suites.join(', ')}`);

const files = await prepareFiles();
const verdicts = new Map<string, Verdict[]>();
for (const suite of positionals.length === 0 ? suites : positionals) verdicts.set(suite, await compare(suite));
const all = [...verdicts.values()].flat();
printTable(
  ['Suite', 'Pass on Linux', 'Pass here', 'Share', 'Noted gap', 'Listed', 'Unexplained'],
  [...verdicts, ['All', all] as const].map(([name, ofSuite]) => [name, ...countsOf(ofSuite)]),
);
if (all.length === 0) console.log('No test that passes on Linux matches.');
if (all.length === 0 || all.includes('unexplained')) process.exitCode = 1;

async function compare(suite: string): Promise<Verdict[]> {
  const filter = new RegExp(values.test);
  const chosen = (await onLinux(files, suite)).filter(({ test }) => filter.test(test));
  if (values.linux) for (const result of chosen) print(`${suite} ${result.test} on Linux: ${result.outcome}`, result);
  const expected = new Map(chosen.filter(({ outcome }) => outcome === 'passed').map((each) => [each.test, each]));
  const reasonFor = readKnown(suite);
  const found: Verdict[] = [];
  for await (const result of inSimulator(files, suite, [...expected.keys()], values.seed)) {
    const { test, gaps, skips } = result;
    const hasSkippedMore = result.outcome === 'passed' && skips > (expected.get(test)?.skips ?? 0);
    const outcome = hasSkippedMore ? 'skipped in part' : result.outcome;
    const reason = reasonFor(test);
    if (outcome === 'passed') {
      if (reason !== undefined) console.log(`${suite} ${test}: passed, although it is listed`);
      found.push('passed');
      continue;
    }
    const verdict = reason !== undefined ? 'listed' : gaps.length > 0 ? 'gap' : 'unexplained';
    const explanation = { listed: reason, gap: `lacks ${gaps.join(', ')}`, unexplained: 'UNEXPLAINED' }[verdict];
    print(`${suite} ${test}: ${outcome} (${explanation})`, values.output ? result : undefined);
    found.push(verdict);
  }
  return found;
}

function print(title: string, result?: Result): void {
  console.log([title, ...(result?.output ?? []).map((line) => `    ${line}`)].join('\n'));
}

function countsOf(found: readonly Verdict[]): string[] {
  const count = (verdict: Verdict): number => sum(found.map((each) => Number(each === verdict)));
  const share = found.length === 0 ? '' : `${((100 * count('passed')) / found.length).toFixed(1)}%`;
  return [found.length, count('passed'), share, count('gap'), count('listed'), count('unexplained')].map(String);
}
