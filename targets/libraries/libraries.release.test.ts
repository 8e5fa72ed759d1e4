import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { refuseUninstalled } from '../../harness/run/uninstalled.ts';
import type { Target } from '../catalogue/flaws.ts';
import { provePatterns } from '../mechanisms/testing/prove-patterns.ts';
import { libraries } from './index.ts';
import { installOf } from './shared/load.ts';

const all: readonly Target[] = Object.values(libraries);
// The libraries are devDependencies, so one that is missing is a failure.
describe.each(all.map((library) => [library.name, library] as const))('%s', (_name, library) =>
  provePatterns(library, [1]),
);

it('each library has a flaw or a control, and each flaw cites its documentation', () => {
  for (const { name, patterns } of all) {
    const flaws = patterns.flatMap((pattern) => pattern.flaws ?? []);
    const controls = patterns.flatMap((pattern) => pattern.controls ?? []);
    expect({ name, isTried: flaws.length + controls.length > 0 }).toEqual({ name, isTried: true });
    for (const { documentation } of flaws) {
      expect(documentation?.source).toMatch(/^\S+ (\d+\.\d+\.\d+), https:\/\/\S+\1/);
      if (documentation?.isBroken) expect(documentation.quote).toBeDefined();
    }
  }
});

it('each flaw has a reproduction that imports only its library and Node.js', () => {
  const folder = new URL('reproductions/', import.meta.url);
  const expected = all.flatMap(({ name, patterns }) =>
    patterns.flatMap(({ flaws = [] }) => flaws.map((flaw) => ({ library: name, file: `${name}.${flaw.name}.mjs` }))),
  );
  expect(readdirSync(folder).sort()).toEqual(expected.map(({ file }) => file).sort());
  for (const { library, file } of expected) {
    const imports = readFileSync(new URL(file, folder), 'utf8').match(/(?<=from ')(?!node:)[^']+/g);
    expect({ file, imports }).toEqual({ file, imports: [library] });
  }
});

it('treats another major version as not installed', () => {
  expect(installOf({ name: 'vitest', majors: [1] })()).toBe('npm install --save-dev vitest@1');
});

it('gives the install command for a missing library', () => {
  const install = installOf({ name: 'no-such-library-anywhere', majors: [2] });
  expect(install()).toBe('npm install --save-dev no-such-library-anywhere@2');
  expect(() => refuseUninstalled({ name: 'no-such-library-anywhere', install })).toThrow(
    '`no-such-library-anywhere` is not installed',
  );
});
