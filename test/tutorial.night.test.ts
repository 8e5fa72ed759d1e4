/** Follows the tutorial step by step in an empty folder: a store with a bug fails, and passes once it is fixed. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { stepsOf } from './testing/page.ts';
import { root } from './testing/program.ts';
import { pythonImage } from './testing/python-image.ts';

const parent = mkdtempSync(join(tmpdir(), 'pitchpole-tutorial-'));
const folder = join(parent, 'empty');
afterAll(() => {
  rmSync(parent, { recursive: true, force: true });
  spawnSync('docker', ['rmi', 'store']);
});

beforeAll(async () => {
  await pythonImage();
  mkdirSync(folder);
  const args = ['pack', '--ignore-scripts', '--pack-destination', parent];
  execFileSync('npm', args, { cwd: root, stdio: ['ignore', 'ignore', 'pipe'] });
});

it('a store in Python fails, is fixed and passes within ten minutes', () => {
  const startedAt = performance.now();
  const outputs: string[] = [];
  for (const step of stepsOf('test-your-own-system.md')) {
    if (step.kind === 'create') writeFileSync(join(folder, step.path), step.text);
    else if (step.kind === 'change') execFileSync('patch', ['-p1'], { cwd: folder, input: step.text });
    else {
      const environment = { ...process.env, CI: '1', NO_COLOR: '1' };
      const { status, stdout, stderr } = spawnSync('bash', ['-c', step.text], {
        cwd: folder,
        encoding: 'utf8',
        env: environment,
      });
      expect({ command: step.text, status, stderr: status === 0 ? '' : stderr }).toMatchObject({
        status: step.text === 'npx pitchpole run store/kill' ? 1 : 0,
      });
      outputs.push(stdout);
    }
  }
  const output = outputs.join('\n');
  expect(output).toMatch(/✕ store\/kill +FAIL \(violation\).*✓ store\/kill +PASS \(no violation\)/s);
  expect(output).toMatch(/✓ store\/pause +PASS \(no violation\)/);
  expect(performance.now() - startedAt).toBeLessThan(600_000);
});
