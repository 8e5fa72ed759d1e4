// Finds the test files under the paths that `npm test` was given, and sorts them by what they need.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

const notSources = new Set(['node_modules', 'dist', '.pitchpole', '.git']);
const kindOf = (file) => /\.(docker|e2e|release|soak)\.test\.ts$/.exec(file)?.[1] ?? 'unit';

/**
 * Returns the absolute paths of the `unit`, `e2e` and `docker` tests, and in `slow` those that `npm test` never runs.
 * Throws if a path has no test that it runs.
 */
export function testsUnder(paths, folder) {
  const files = [...new Set(paths.flatMap((path) => testsIn(path, folder)))];
  const ofKinds = (...kinds) => files.filter((file) => kinds.includes(kindOf(file)));
  return { unit: ofKinds('unit'), e2e: ofKinds('e2e'), docker: ofKinds('docker'), slow: ofKinds('release', 'soak') };
}

function testsIn(path, folder) {
  const whole = resolve(folder, path);
  if (!existsSync(whole)) throw new Error(`\`${path}\` is neither a stage nor a path.`);
  const tests = filesUnder(whole).filter((file) => file.endsWith('.test.ts'));
  if (tests.length === 0)
    throw new Error(`\`${path}\` has no test file. \`npm run check -- ${path}\` finds the tests near it.`);
  if (tests.every((file) => ['release', 'soak'].includes(kindOf(file)))) {
    const command = `npx vitest run --config vitest.release.config.ts ${relative(process.cwd(), whole)}`;
    throw new Error(`\`${path}\` has only tests of the release suite or the soak job. Run \`${command}\`.`);
  }
  return tests;
}

function filesUnder(path) {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
  return readdirSync(path)
    .filter((name) => !notSources.has(name))
    .flatMap((name) => filesUnder(join(path, name)));
}
