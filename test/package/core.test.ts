import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../testing/program.ts';

/** They read what earlier releases have stored. */
const migrations = ['harness/histories/upgrade/', 'harness/core/nights/night.ts'];

it('the core does not speak of flaws or buggy variants', () => {
  const sources = ['harness', 'workloads', 'nemeses', 'checkers']
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
    )
    .filter((file) => file.endsWith('.ts') && !/\.(test|fixture|d)\.ts$|\/(testing|node_modules)\//.test(file))
    .filter((file) => !migrations.some((path) => file.startsWith(path)));
  expect(sources.length).toBeGreaterThan(100);
  expect(sources.filter((file) => /flaw|buggy/i.test(readFileSync(join(root, file), 'utf8')))).toEqual([]);
});
