/** The faults of a machine, on a small store in Go that runs under a manager. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { onPath } from '#harness/worlds/sim/native/on-path';
import { provideImages } from '../examples/images.ts';
import { run } from '../testing/program.ts';
import { sampleOf } from '../testing/sample.ts';

const lacksGo = onPath('go').length === 0;
if (lacksGo) console.log('skipped: failing machines (needs go)');

const healed = { delayMs: 1000, move: 'return' };
const roll = (recreate: string) => ({ delayMs: 500, node: 'n1', move: 'roll', recreate });
const faults = {
  recreate: [roll('same-address')],
  'new-address': [roll('new-address')],
  'late-dns': [
    { node: 'n2', move: 'late-dns' },
    { ...healed, delayMs: 2000 },
  ],
  'fill-disk': [
    { delayMs: 300, node: 'n1', move: 'fill-disk' },
    { delayMs: 1000, move: 'silence' },
    { move: 'return' },
    { node: 'n1', move: 'restart', by: 'kill' },
  ],
  'kill-process': [{ node: 'n1', move: 'kill-process', process: 'store' }, healed],
  'pause-process': [{ node: 'n1', move: 'pause-process', process: 'store' }, healed],
  'break-dns': [{ node: 'n2', move: 'break-dns' }, healed],
  throttle: [{ node: 'n1', move: 'throttle' }, healed],
};

describe.skipIf(lacksGo || lacksLinux('failing machines'))('a failing machine', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'pitchpole-machines-'));
    cpSync(new URL('./machine', import.meta.url), folder, { recursive: true });
    execFileSync('go', ['build', '-o', 'app/store', 'main.go'], {
      cwd: folder,
      env: { ...process.env, CGO_ENABLED: '0' },
    });
    copyFileSync(join(folder, 'app/store'), join(folder, 'app/manager'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));
  afterEach(() => vi.unstubAllEnvs());

  async function play(world: string, rounds: readonly object[][]) {
    const file = { test: 'db/generated', rounds: rounds.map((steps) => ({ rate: 30, steps })) };
    writeFileSync(join(folder, 'machine.steps.yaml'), JSON.stringify(file));
    const results = mkdtempSync(join(folder, 'out-'));
    const words = `run machine.steps.yaml -w ${world} --seed 1 --seeds 1 --out ${results}`;
    const { code, out, err } = await run(words.split(' '), folder);
    const read = (ending: string): string =>
      readdirSync(results, { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith(ending))
        .map((name) => readFileSync(join(results, name), 'utf8'))
        .join('');
    return { code, out: out + err, read };
  }

  test.each(sampleOf(['sim', 'docker']))(
    'does not fail a correct store in %s, which notices each fault',
    async (world) => {
      if (world === 'docker') await provideImages(['node:lts-slim']);
      const { code, out, read } = await play(world, Object.values(faults));
      expect(code, out).toBe(0);
      const log = read('.log');
      for (const line of ['no address of my own', 'no address of n1', 'no space left', 'has ended: signal: killed'])
        expect(log).toContain(line);
      expect(new Set(log.match(/n1 is at \S+/g)).size).toBe(2);
      expect(read('.jsonl')).toMatch(/"nemesis":"pause-process".*"nemesis":"cpu"/s);
    },
  );

  test('fails a store whose data lies beside its volume', async () => {
    vi.stubEnv('FLAW', 'beside-volume');
    const { code, out } = await play('sim', [faults.recreate]);
    expect([code, out]).toEqual([1, expect.stringContaining('n1 is stopped, and starts again in a new container')]);
  });

  test.each<[keyof typeof faults, string, RegExp]>([
    ['new-address', 'keeps-address', /new container with another address/],
    ['late-dns', 'resolves-once', /starts again while its lookups fail/],
    ['fill-disk', 'ignores-errors', /disk of n1 is full/],
    ['kill-process', 'no-restart', /process `store` of n1 is killed/],
  ])('fails a store at %s for the flaw %s', { tags: ['release'] }, async (fault, flaw, step) => {
    vi.stubEnv('FLAW', flaw);
    const { code, out } = await play('sim', [faults[fault]]);
    expect(code, out).toBe(1);
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(step);
  });
});
