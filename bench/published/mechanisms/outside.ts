/** Runs a contract on containers against software that others wrote. `RUNS=5` repeats each case, and `-t` selects one. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { SuiteResult } from '#api/index';
import { linkPackage, type Prepare, replaceIn, useProject } from '#test/docs/guides/project';
import { provideImages } from '#test/examples/images';
import { program, root } from '#test/testing/program';

export interface Case {
  /** The config file reads these, to plant a bug or to change a promise. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The pattern that must fail with one of its symptoms. Only it is run. Default: all are run, and must pass. */
  readonly fails?: string;
  /** The anomalies of a bug in the track record, which `generated` finds in some runs. */
  readonly known?: readonly string[];
}

/**
 * @param name a folder beside this file, or in `examples/`, with a `pitchpole.config.ts`
 * @param prepare installs or builds the software in a copy of that folder
 */
export function outside(name: string, prepare: Prepare, cases: Readonly<Record<string, Case>>): void {
  describe(name, () => {
    const project = useProject(async (folder) => {
      await provideImages(['node:lts-slim', 'python:3.11-slim', 'redis:7']);
      linkPackage(folder);
      cpSync(join(root, name.startsWith('examples/') ? '' : 'bench/published/mechanisms', name), folder, {
        recursive: true,
      });
      await prepare(folder);
    });
    for (let seed = 1; seed <= Number(process.env.RUNS ?? 1); seed++) {
      for (const [title, one] of Object.entries(cases)) {
        test(`${title}, seed ${seed}`, { timeout: 1_500_000 }, () => check(project(), one, seed));
      }
    }
  });
}

/** Copies files of `bench/published` into the project, so that a service which a case also needs exists only once. */
export function copyShared(folder: string, ...paths: readonly string[]): void {
  for (const path of paths) cpSync(join(root, 'bench/published', path), join(folder, basename(path)));
}

/** Builds `server.go` as it is into `bin/correct`, and once with each replacement into `bin/<its name>`. */
export function buildGo(folder: string, bugs: Readonly<Record<string, readonly [from: string, to: string]>>): void {
  const file = join(folder, 'server.go');
  const source = readFileSync(file);
  const build = (name: string): void =>
    sh(folder, `CGO_ENABLED=0 GOOS=linux go build -buildvcs=false -o bin/${name} .`);
  build('correct');
  for (const [name, [from, to]] of Object.entries(bugs)) {
    replaceIn(file, from, to);
    build(name);
    writeFileSync(file, source);
  }
}

/** Runs a shell command in the project. */
export function sh(folder: string, command: string): void {
  execFileSync('sh', ['-ec', command], { cwd: folder, stdio: 'pipe' });
}

async function check(cwd: string, { variables, fails, known = [] }: Case, seed: number): Promise<void> {
  const results = join(cwd, `results-${crypto.randomUUID()}`);
  const flags = [fails ?? [], '--seed', `${seed}`, '--reporter', 'list', '--results', results].flat();
  const env = { ...process.env, ...variables, NO_COLOR: '1' };
  const output = await new Promise<string>((resolve) =>
    execFile(process.execPath, [program, 'run', ...flags], { cwd, env }, (_, out, errors) => resolve(errors + out)),
  );
  console.log(`${output.replace(/^ ….*\n/gm, '')}load average: ${loadavg()[0]?.toFixed(1)}`);
  expect(existsSync(join(results, 'result.json')), output).toBe(true);
  const { findings }: SuiteResult = JSON.parse(readFileSync(join(results, 'result.json'), 'utf8'));
  const isKnown = ({ pattern, outcome, tests }: SuiteResult['findings'][number]): boolean =>
    pattern.id.endsWith('/generated') &&
    outcome === 'FAIL' &&
    tests.every(({ shown }) => shown?.anomalies.every((anomaly) => known.includes(anomaly)));
  const others = findings.filter(
    (finding) => finding.accepted === undefined && (known.length === 0 || !isKnown(finding)),
  );
  const outcomes = new Set(others.map(({ outcome }) => outcome).filter((outcome) => outcome !== 'SKIPPED'));
  expect([...outcomes]).toEqual([fails === undefined ? 'PASS' : 'FAIL']);
  const hasSymptom = others.some(({ pattern, tests }) =>
    tests.some(({ shown }) => shown?.anomalies.some((anomaly) => pattern.contract?.symptoms.includes(anomaly))),
  );
  expect(hasSymptom).toBe(fails !== undefined);
}
