/**
 * Each lint rule fires on a file that breaks it and accepts one that does not. The snippets are written to a temporary
 * copy of the folder layout, and Biome runs on it once.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { biomeOverrides, topFolders } = await import(join(root, 'lint/layers.mjs'));
const imports = 'lint/style/noRestrictedImports';
const globals = 'lint/style/noRestrictedGlobals';

const cycles = 'lint/suspicious/noImportCycles';
const longFunctions = 'lint/complexity/noExcessiveLinesPerFunction';

const functionOf = (lines: number): string => `export function f() {\n${'  f();\n'.repeat(lines)}}`;

/** A type import from a new subfolder of each top-level folder to each later one. */
const upward = (topFolders as string[]).flatMap((from, index, all) =>
  all
    .slice(index + 1)
    .map((to) => [`${from}/new/${to}.ts`, `import type { A } from '../../${to}/a.ts';`, imports] as const),
);

/** [file, its contents, the rule that must fire]. */
const forbidden: readonly (readonly [file: string, line: string, rule: string])[] = [
  ...upward,
  ['harness/core/root.ts', "import '#harness/worlds/sim/world';", imports],
  ['harness/worlds/sim/root.ts', "import '#harness/worlds/docker/world';", imports],
  ['harness/run/root.ts', "import '#targets/index';", imports],
  ['workloads/contracts/x/rules/root.ts', "import '#workloads/contracts/x/scenarios/a';", imports],
  ['targets/mechanisms/x/root.ts', "import '#checkers/index';", imports],
  ['targets/mechanisms/y/root.ts', "import '#targets/systems/index';", imports],
  ['cli/root-a.ts', "import { b } from '#cli/root-b';\nexport const a = () => b;", cycles],
  ['cli/root-b.ts', "import { a } from '#cli/root-a';\nexport const b = () => a;", cycles],
  ['controller/a.ts', "import type { A } from 'pitchpole';", imports],
  ['harness/core/a.ts', "import 'node:fs';", imports],
  ['harness/core/b.ts', "import 'zod';", imports],
  ['harness/core/c.ts', "import '../sim/world.ts';", imports],
  ['harness/worlds/sim/a.ts', "import '../docker/world.ts';", imports],
  ['harness/worlds/sim/b.ts', "import '../run/run.ts';", imports],
  ['harness/worlds/sim/c.ts', "import 'node:crypto';", imports],
  ['harness/worlds/docker/a.ts', "import '../sim/world.ts';", imports],
  ['harness/worlds/docker/b.ts', "import '../../targets/index.ts';", imports],
  ['harness/worlds/process/a.ts', "import '../docker/world.ts';", imports],
  ['harness/worlds/process/b.ts', "import '../run/run.ts';", imports],
  ['harness/run/a.ts', "import '../../targets/index.ts';", imports],
  ['harness/run/b.ts', "import '../../cli/registry.ts';", imports],
  ['harness/run/c.ts', "import '../../checkers/linearizable.ts';", imports],
  ['harness/run/d.ts', "import '../loop/loop.ts';", imports],
  ['harness/run/e.ts', "import '../histories/store.ts';", imports],
  ['harness/loop/a.ts', "import '../../targets/index.ts';", imports],
  ['harness/loop/c.ts', "import '../../targets/catalogue/flaws.ts';", imports],
  ['workloads/contracts/a.ts', "import type { Flaw } from '#targets/catalogue/flaws';", imports],
  ['harness/loop/b.ts', "import '../applications/points/run.ts';", imports],
  ['harness/service/a.ts', "import '../applications/changes/observer.ts';", imports],
  ['harness/applications/changes/a.ts', "import '../points/run.ts';", imports],
  ['harness/applications/record/a.ts', "import '#harness/applications/points/run';", imports],
  ['harness/applications/points/a.ts', "import '../../crash-states/plan.ts';", imports],
  ['harness/crash-states/a.ts', "import '../applications/record/plan/plan.ts';", imports],
  ['workloads/contracts/a.ts', "import '../../harness/applications/points/run.ts';", imports],
  ['harness/histories/a.ts', "import '../run/run.ts';", imports],
  ['checkers/a.ts', "import '../harness/run/run.ts';", imports],
  ['checkers/b.ts', "import '../targets/index.ts';", imports],
  ['checkers/porcupine/src/a.ts', "import 'zod';", imports],
  ['checkers/porcupine/src/b.ts', "import '../../../harness/core/types.ts';", imports],
  ['nemeses/a.ts', "import '../harness/worlds/docker/world.ts';", imports],
  ['nemeses/b.ts', "import '../targets/index.ts';", imports],
  ['workloads/a.ts', "import '../nemeses/index.ts';", imports],
  ['workloads/b.ts', "import '../harness/run/run.ts';", imports],
  ['reports/a.ts', "import '../harness/run/run.ts';", imports],
  ['reports/html/b.ts', "import '../../checkers/index.ts';", imports],
  ['targets/mechanisms/x/a.ts', "import 'node:fs';", imports],
  ['targets/mechanisms/x/b.ts', "import '../../../checkers/index.ts';", imports],
  ['targets/mechanisms/x/c.ts', "import '../../../harness/worlds/sim/world.ts';", imports],
  ['targets/mechanisms/x/patterns.ts', "import '../../../harness/run/run.ts';", imports],
  ['targets/mechanisms/x/nemeses/a.ts', "import '../../../../harness/run/run.ts';", imports],
  ['targets/systems/x/a.ts', "import '../../../harness/worlds/docker/world.ts';", imports],
  ['targets/programs/a.ts', "import '../../harness/worlds/process/world.ts';", imports],
  ['targets/programs/b.ts', "import 'node:fs';", imports],
  ['targets/libraries/a.ts', "import 'opossum';", imports],
  ['targets/libraries/b.ts', "import '../../harness/run/run.ts';", imports],
  ['targets/libraries/c.ts', 'setTimeout(() => {}, 1);', globals],
  ['targets/mechanisms/x/d.ts', 'export const x = Math.random();', 'plugin'],
  ['targets/mechanisms/x/e.ts', 'export const x = Date.now();', 'plugin'],
  ['targets/mechanisms/x/f.ts', 'export const x = new Date();', 'plugin'],
  ['targets/compositions/x/a.ts', "import '../../../harness/worlds/sim/world.ts';", imports],
  ['targets/compositions/x/b.ts', 'export const x = Math.random();', 'plugin'],
  ['targets/mechanisms/x/g.ts', 'setTimeout(() => {}, 1);', globals],
  ['targets/mechanisms/x/h.ts', 'export const x = process.pid;', globals],
  ['harness/core/d.ts', 'export const x = Math.random();', 'plugin'],
  ['harness/core/e.ts', 'export const x = Date.now();', globals],
  ['harness/worlds/sim/d.ts', 'export const x = performance.now();', 'plugin'],
  ['harness/worlds/sim/e.ts', 'setImmediate(() => {});', globals],
  ['workloads/c.ts', 'export const x = Math.random();', 'plugin'],
  ['nemeses/c.ts', 'setInterval(() => {}, 1);', globals],
  ['checkers/c.ts', 'export const x = new Date();', 'plugin'],
  ['harness/a.ts', "import '../controller/registry.ts';", imports],
  ['harness/b.ts', "import '../api/index.ts';", imports],
  ['harness/c.ts', "import '../targets/catalogue.ts';", imports],
  ['harness/worlds/compose/a.ts', "import '../../targets/claims/index.ts';", imports],
  ['harness/worlds/compose/b.ts', "import '../../cli/registry.ts';", imports],
  ['cli/cycle-a.ts', "import { b } from './cycle-b.ts';\nexport const a = () => b;", cycles],
  ['cli/cycle-b.ts', "import { a } from './cycle-a.ts';\nexport const b = () => a;", cycles],
  ['api/a.ts', "export * from './b.ts';", 'lint/performance/noReExportAll'],
  ['cli/long.ts', functionOf(121), longFunctions],
  ['cli/spread.ts', 'export const x = { a: 1, ...{ b: 2 } };', 'plugin'],
  ['cli/b.ts', "export const x = 'Quoted from the document.';", 'plugin'],
  ['cli/c.ts', 'export const x = `The node stands still`;', 'plugin'],
  ['cli/d.ts', 'export function judgeHistory() {}', 'plugin'],
  ['reports/c.ts', 'export const isExcused = true;', 'plugin'],
  ['reports/d.ts', 'export interface Injuries {}', 'plugin'],
  ['cli/a.ts', "export const x = 'the flawed twin was convicted';", 'plugin'],
];

const allowed: readonly (readonly [file: string, line: string])[] = [
  ['harness/core/ok.ts', "import 'pure-rand/generator/xoroshiro128plus';\nimport './types.ts';"],
  ['harness/worlds/sim/root-ok.ts', "import '#harness/core/types';\nimport '#harness/worlds/sim/world';"],
  ['harness/ok.ts', "import './core/types.ts';\nimport 'node:http';"],
  ['harness/worlds/compose/ok.ts', "import '../docker/world.ts';"],
  ['harness/worlds/sim/ok.ts', "import '../core/types.ts';"],
  ['harness/worlds/docker/ok.ts', "import '../core/types.ts';\nimport 'node:fs';\nimport 'dockerode';"],
  ['harness/worlds/process/ok.ts', "import '../core/types.ts';\nimport '../sim/network.ts';\nimport 'node:fs';"],
  ['harness/loop/ok.ts', "import '../run/run.ts';\nimport '../histories/store.ts';"],
  ['harness/histories/formats/ok.ts', "import '../../core/types.ts';\nimport './edn.ts';\nimport 'zod';"],
  ['harness/run/ok.ts', "import '../sim/world.ts';\nimport '../docker/world.ts';\nimport 'zod';"],
  ['cli/ok.ts', "import '../../targets/index.ts';\nimport '../../reports/model.ts';"],
  ['checkers/ok.ts', "import '../harness/core/model/types.ts';\nimport 'pitchpole/porcupine-ts';"],
  ['checkers/porcupine/src/models/ok.ts', "import '../types.ts';"],
  ['nemeses/ok.ts', "import '../harness/core/model/define.ts';"],
  ['workloads/ok.ts', "import '../checkers/consistency/linearizable.ts';"],
  ['reports/html/ok.ts', "import '../../harness/core/types.ts';"],
  ['targets/mechanisms/x/ok.ts', "import '../../../harness/core/node.ts';\nimport './log.ts';\nimport '../y/y.ts';"],
  ['targets/mechanisms/y/patterns.ts', "import '../../../checkers/index.ts';\nimport './y.ts';"],
  ['targets/mechanisms/y/nemeses/ok.ts', "import '../../../../nemeses/aim.ts';\nimport '../y.ts';"],
  ['targets/programs/ok.ts', "import '../../harness/core/define.ts';\nimport '../../checkers/answered.ts';"],
  ['targets/libraries/ok.ts', "import '../mechanisms/x/x.ts';\nimport '../../harness/worlds/sim/library.ts';"],
  ['targets/systems/x/ok.ts', "import '../../../harness/core/define.ts';"],
];

/** Files that come close to breaking a rule. */
const clean: readonly (readonly [file: string, line: string])[] = [
  ['cli/type-a.ts', "import type { B } from './type-b.ts';\nexport const a: B = 1;"],
  ['cli/type-b.ts', "import { a } from './type-a.ts';\nexport type B = number;\nexport const b = a;"],
  ['cli/short.ts', functionOf(120)],
  ['cli/long.test.ts', functionOf(121)],
  ['cli/conditional-spread.ts', 'export const x = (b: boolean) => ({ a: 1, ...(b ? { b } : {}) });'],
  ['cli/stored.ts', "export const x = { twin: 'fixed', status: 'convicted', history: 'See the documentation.' };"],
];

describe('the lint rules', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-borders-'));
  const found = new Map<string, string[]>();

  beforeAll(() => {
    for (const file of ['biome.json', 'package.json']) cpSync(join(root, file), join(folder, file));
    cpSync(join(root, 'lint'), join(folder, 'lint'), { recursive: true });
    for (const [file, line] of [...forbidden, ...allowed, ...clean]) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), `${line}\n`);
    }
    const biome = join(root, 'node_modules/@biomejs/biome/bin/biome');
    const { stdout } = spawnSync(
      process.execPath,
      [biome, 'lint', '--vcs-enabled=false', '--max-diagnostics=none', '--reporter=json', '.'],
      { cwd: folder, encoding: 'utf8' },
    );
    for (const { category, location } of diagnosticsIn(stdout)) {
      found.set(location.path, [...(found.get(location.path) ?? []), category]);
    }
  });

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('generates the checked-in Biome overrides (run `node lint/layers.mjs`)', async () => {
    expect(readFileSync(join(root, 'lint/layers.json'), 'utf8')).toBe(biomeOverrides());
  });

  it.each(forbidden)('rejects in %s: %s', (file, _line, rule) => {
    expect(found.get(file)).toContain(rule);
  });

  it.each(clean)('accepts %s', (file) => {
    expect(found.get(file)).toBeUndefined();
  });

  it.each(allowed)('accepts the imports of %s', (file) => {
    expect(found.get(file) ?? []).not.toContain(imports);
  });
});

interface Diagnostic {
  readonly category: string;
  readonly location: { readonly path: string };
}

function diagnosticsIn(stdout: string): readonly Diagnostic[] {
  const report = JSON.parse(stdout) as { diagnostics: Diagnostic[] };
  return report.diagnostics;
}

it('no import climbs three folders, except out of a checker package', () => {
  const places = ['*.ts', ':!checkers/elle', ':!checkers/porcupine', ':!test/package/layers.test.ts'];
  const { stdout, stderr } = spawnSync('git', ['grep', '-F', "from '../../../", '--', ...places], {
    cwd: root,
    encoding: 'utf8',
  });
  expect(stdout + stderr).toBe('');
});

it('no folder has more than 25 source files', () => {
  const places = ['*.ts', ':!*.test.ts', ':!*fixture*.ts', ':!test', ':!bench', ':!examples'];
  const { stdout } = spawnSync('git', ['ls-files', '--', ...places], { cwd: root, encoding: 'utf8' });
  const counts = new Map<string, number>();
  for (const folder of stdout.trim().split('\n').map(dirname)) counts.set(folder, (counts.get(folder) ?? 0) + 1);
  expect(counts.size).toBeGreaterThan(1);
  expect([...counts].filter(([, count]) => count > 25)).toEqual([]);
});
