/** Runs a contract on containers against software that others wrote. `RUNS=5` repeats each case, and `-t` selects one. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { SuiteResult } from '../../../api/index.ts';
import { linkPackage, type Prepare, useProject } from '../../docs/guides/project.ts';
import { program, root } from '../../testing/program.ts';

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
      linkPackage(folder);
      cpSync(join(root, name.startsWith('examples/') ? '' : 'test/contracts/outside', name), folder, {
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

/** For `prepare`. */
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
  const isKnown = ({ pattern, outcome, flaws }: SuiteResult['findings'][number]): boolean =>
    pattern.id.endsWith('/generated') &&
    outcome === 'FAIL' &&
    flaws.every(({ fixed }) => fixed?.anomalies.every((anomaly) => known.includes(anomaly)));
  const others = findings.filter((finding) => known.length === 0 || !isKnown(finding));
  const outcomes = new Set(others.map(({ outcome }) => outcome).filter((outcome) => outcome !== 'SKIPPED'));
  expect([...outcomes]).toEqual([fails === undefined ? 'PASS' : 'FAIL']);
  const hasSymptom = findings.some(({ pattern, flaws }) =>
    flaws.some(({ fixed }) => fixed?.anomalies.some((anomaly) => pattern.contract?.symptoms.includes(anomaly))),
  );
  expect(hasSymptom).toBe(fails !== undefined);
}
