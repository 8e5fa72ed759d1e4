/** Builds `server/`, and searches one case with the built command. */
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Ended, run } from '../../testing/program.ts';
import type { Case } from './cases.ts';

export const canBuild =
  process.platform === 'linux' &&
  process.arch === 'x64' &&
  ['go', 'cc'].every((tool) => spawnSync(tool, ['--help']).error === undefined);

/** A function that has stopped working may also count as a failure to recover. */
export const expectedCodes = ({ neverWorks }: Case): number[] => (neverWorks ? [1, 2] : [1]);

export interface Project {
  /** @param time Default: one trial if a function never works, because only the end of the search shows that. Otherwise two minutes. */
  search(one: Case, time?: string, seed?: number): Promise<Ended>;
  run(one: Case, words: readonly string[]): Promise<Ended>;
  remove(): void;
}

export function createProject(): Project {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-breaks-'));
  const SERVER = join(folder, 'app');
  execFileSync('go', ['build', '-buildvcs=false', '-trimpath', '-o', join(SERVER, 'server'), '.'], {
    cwd: join(import.meta.dirname, 'server'),
    env: { ...process.env, CGO_ENABLED: '0', GOTOOLCHAIN: 'local' },
  });
  copyFileSync(join(import.meta.dirname, 'config.mjs'), join(folder, 'pitchpole.config.mjs'));
  const runOn: Project['run'] = (one, words) =>
    run(words, folder, { CASE: JSON.stringify(one), SERVER, PITCHPOLE_EMPTY_ROOT: 'none' });
  return {
    run: runOn,
    search(one, time = one.neverWorks ? '1ms' : '2m', seed = 1) {
      const out = mkdtempSync(join(folder, 'out-'));
      const flags = `-w sim -j 1 --search ${time} --seed ${seed} --shrink-for 0 --skip-coverage --out ${out}`;
      return runOn(one, ['run', 'db/generated', ...flags.split(' ')]);
    },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
