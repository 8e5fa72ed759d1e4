/** Watches, upgrades, named hooks and reached code, on a small store in Go. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { onPath } from '#harness/worlds/sim/native/on-path';
import { provideImages } from '../examples/images.ts';
import { run } from '../testing/program.ts';

const lacksGo = onPath('go').length === 0;
if (lacksGo) console.log('skipped: the operations of a search (needs go)');

describe.skipIf(lacksGo || lacksLinux('the operations of a search'))('a search of a store', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'pitchpole-operations-'));
    cpSync(new URL('./store', import.meta.url), folder, { recursive: true });
    execFileSync('go', ['build', '-o', 'old/store', 'main.go'], {
      cwd: folder,
      env: { ...process.env, CGO_ENABLED: '0' },
    });
    cpSync(join(folder, 'old'), join(folder, 'new'), { recursive: true });
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  async function withFlaws(flaws: { old?: string; new?: string }, ...words: string[]) {
    for (const release of ['old', 'new'] as const) writeFileSync(join(folder, release, 'flaw'), flaws[release] ?? '');
    const out = mkdtempSync(join(folder, 'out-'));
    const ended = await run([...words, 'store/generated', '--out', out], folder);
    const files = readdirSync(out, { recursive: true, encoding: 'utf8' });
    const read = (ending: string): string =>
      readFileSync(join(out, files.find((name) => name.endsWith(ending)) ?? ''), 'utf8');
    return { ...ended, read };
  }
  const round = (seed: number, number: number, world = 'sim'): string[] =>
    `replay -w ${world} --seed ${seed} --episode ${number} --duration 1s`.split(' ');
  const upgradeIn = (world: string): string[] => round(1, 5, world);

  test('passes a correct one through an upgrade, with watches', async () => {
    const { code, out, err, read } = await withFlaws({}, ...upgradeIn('sim'));
    expect(code, out + err).toBe(0);
    expect(read('.jsonl')).toMatch(/watches: [^;]*\d+ with events.*upgrades: [1-9] of all nodes/);
    expect(read('.log')).toMatch(/release old.*release new/s);
  });

  test.each(['sim', 'docker'])('finds in %s that the next release loses the data', async (world) => {
    if (world === 'docker') await provideImages(['node:lts-slim']);
    const { code, out, err } = await withFlaws({ new: 'new-format' }, ...upgradeIn(world));
    expect(code, out + err).toBe(1);
    expect(out).toContain('n1 is stopped, and starts again from the new release');
  });

  test('finds a watch that drops deletions', async () => {
    const { code, out, err } = await withFlaws({ old: 'silent-deletes' }, ...round(3, 2));
    expect(code, out + err).toBe(1);
    expect(out).toMatch(/Gap in a watch.*What the watch #\d+ at n1 received.*✕ {2}the deletion of k\d+: missing/s);
  });

  test('finds a watch that stops after its first event', { tags: 'release' }, async () => {
    const { code, out, err } = await withFlaws({ old: 'one-event' }, ...round(1, 2));
    expect(code, out + err).toBe(1);
    expect(out).toMatch(/only\s+the\s+first\s+of\s+two\s+writes/);
  });

  test('reads the data between an upgrade and its rollback', async () => {
    const oneTrial = 'run -w sim --seed 1 --workers 1 --search 1ms --shrink-for 0'.split(' ');
    const { code, out, err } = await withFlaws({ new: 'empty-at-first' }, ...oneTrial);
    expect(code, out + err).toBe(1);
  });

  test('finds a crash shortly after the last hook', async () => {
    writeFileSync(
      join(folder, 'calls.steps.yaml'),
      'test: store/generated\nrounds: [{ steps: [{ move: call-each }] }]',
    );
    writeFileSync(join(folder, 'old', 'flaw'), 'late-crash');
    const { code, out, err } = await run('run calls.steps.yaml -w sim --seed 1 --seeds 1'.split(' '), folder);
    expect(code, out + err).toBe(1);
    expect(out).toContain('after the sync');
  });

  test('calls a hook by its name', async () => {
    const { code, out, err, read } = await withFlaws({}, ...round(1, 3));
    expect(code, out + err).toBe(0);
    expect(read('.jsonl')).toMatch(/hooks: \d+ `maintain\.sync`/);
  });

  test('says which code it has reached', async () => {
    const { out, err, read } = await withFlaws({}, ...'run -w sim --seed 1 --workers 1 --search 1s'.split(' '));
    expect(out, err).toMatch(/The search reached \d+ of \d+ functions of \/app\/store/);
    expect(read('.lcov')).toContain('FNDA:1,watch');
  });
});
