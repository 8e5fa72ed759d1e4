/** Maelstrom programs in other languages: the correct variants pass, and the buggy ones fail. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { root, run } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-programs-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const tryOut = (workload: string, bin: string, options: string): ReturnType<typeof run> =>
  run(['run', '-w', workload, '--bin', bin, ...options.split(' ')], folder);

test('a counter in Perl, whose flaw is that all nodes write one key', async ({ skip }) => {
  if (spawnSync('perl', ['-MJSON::PP', '-e', '1']).status !== 0) skip('perl is not installed');
  const bin = `perl ${join(root, 'test/worlds/programs/counter.pl')}`;
  expect(await tryOut('g-counter', bin, '--time-limit 3')).toMatchObject({ code: 0 });
  const flawed = await tryOut('g-counter', `${bin} flawed`, '--time-limit 3');
  expect(flawed.out).toContain('wrong-sum');
  expect(flawed.code).toBe(1);
});

test('a store in C++, whose flaw is that replicas serve reads', async ({ skip }) => {
  if (spawnSync('g++', ['--version']).status !== 0) skip('g++ is not installed');
  const bin = join(folder, 'store');
  const built = spawnSync('g++', ['-o', bin, join(root, 'test/worlds/programs/store.cpp')], { encoding: 'utf8' });
  expect(built.stderr).toBe('');
  // The replicas are partitioned for the whole load, so their reads are stale.
  const cut = '{"nemesis":"partition","lasts":"100%","options":{"shape":"halves"}}';
  expect(await tryOut('lin-kv', bin, '--time-limit 3 --rate 100')).toMatchObject({ code: 0 });
  const flawed = await tryOut('lin-kv', `${bin} flawed`, `--time-limit 3 --rate 100 --fault-plan ${cut}`);
  expect(flawed.out).toMatch(/stale-read|nonlinearizable/);
  expect(flawed.code).toBe(1);
});
