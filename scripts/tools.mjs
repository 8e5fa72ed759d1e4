// The tools that the stages of `npm test` and `npm run check` run. Each takes the `node` of a stage, and resolves to an exit code.

const reporters = ['minimal', './scripts/skipped-tests.ts', './scripts/tally-reporter.ts'];

export const build = (node) => node('scripts/build.mjs');

export function vitest(node, ...args) {
  const sample = process.env.PITCHPOLE_TEST_SAMPLE === '1' ? ['--tagsFilter=!release'] : [];
  return node(
    'node_modules/vitest/vitest.mjs',
    'run',
    ...reporters.map((name) => `--reporter=${name}`),
    ...sample,
    ...args,
  );
}

export const biome = (node, ...args) =>
  node('node_modules/@biomejs/biome/bin/biome', 'check', '--error-on-warnings', ...args);

export const lintC = (node) => node('node_modules/tsx/dist/cli.mjs', 'scripts/lint-c.ts');

export const lintPerl = (node) => node('node_modules/tsx/dist/cli.mjs', 'scripts/lint-perl.ts');

// Each further thread would check the shared types again, and the build has already emitted the declarations.
export const typecheck = (node) =>
  node('node_modules/typescript/bin/tsc', '-p', 'tsconfig.json', '--singleThreaded', '--declaration', 'false');
