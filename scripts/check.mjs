// Runs the linter, the type check and the tests nearest to what has changed. CONTRIBUTING.md describes the choice.
import { existsSync, readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { changesIn, filesOf } from './check/changes.ts';
import { importersIn } from './check/importers.ts';
import { planOf } from './check/plan.ts';
import { selectTests } from './check/selection.ts';
import { describeLeft, describeRun } from './check/summary.ts';
import { runStages } from './stages.mjs';
import { biome, build, lintC, lintPerl, typecheck, vitest } from './tools.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const { changes, isListing } = readArguments();
process.chdir(root);
process.env.PITCHPOLE_TEST_SAMPLE = '1';

const files = filesOf(root);
const importers = importersIn(files, (file) => readFileSync(file, 'utf8'));
const selection = selectTests(changes.files, files, importers);
const plan = planOf(changes.files, files, selection.selected, existsSync('dist/cli/main.js'));

console.log(describeRun(changes, selection));
if (!isListing) await runStages(phasesOf(plan), []);
console.log(describeLeft(selection, plan));

function readArguments() {
  try {
    const options = { base: { type: 'string' }, list: { type: 'boolean' } };
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    // npm starts a script in the root, wherever the user is.
    const paths = positionals.map((path) => relative(root, resolve(process.env.INIT_CWD ?? '.', path)));
    return { changes: changesIn(root, { base: values.base, paths }), isListing: values.list === true };
  } catch (error) {
    console.error(`${error.message}\nUsage: npm run check -- [--list] [--base <commit> | <path>...]`);
    process.exit(64);
  }
}

function phasesOf({ builds, linted, lintsC, lintsPerl, unitTests, endToEndTests }) {
  // Vitest takes a relative path for any part of a name.
  const testing =
    (tests, ...args) =>
    (node) =>
      vitest(node, ...args, ...tests.map((test) => resolve(test)));
  const others = {
    ...(linted.length > 0 && {
      lint: (node) => biome(node, '--no-errors-on-unmatched', '--files-ignore-unknown=true', ...linted),
    }),
    typecheck,
    ...(lintsC && { 'lint-c': lintC }),
    ...(lintsPerl && { 'lint-perl': lintPerl }),
    ...(endToEndTests.length > 0 && { e2e: testing(endToEndTests, '--config', 'vitest.e2e.config.ts') }),
  };
  return [builds ? [{ build }] : [], [unitTests.length > 0 ? { unit: testing(unitTests) } : {}, others]];
}
