/**
 * Each script in `scripts` runs in the real Node.js and in the simulator, and must print the same. A script is named
 * after its module, with a hyphen for the slash. It gets a temporary folder, and may use only loopback addresses.
 */

import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createBed } from '../../programs/testing/bed.ts';
import { builtinModules } from '../builtins.ts';
import { nodeProgram } from '../program.ts';

interface Outcome {
  readonly status: number | string;
  readonly lines: readonly string[];
}

const folder = fileURLToPath(new URL('scripts', import.meta.url));
const scripts = readdirSync(folder).filter((name) => /\.[cm]js$/.test(name) && name !== 'cases.cjs');

function runReal(root: string, script: string): Promise<Outcome> {
  return new Promise((resolve) => {
    execFile(process.execPath, [script], { cwd: root, env: {}, timeout: 30_000 }, (error, stdout) => {
      resolve({ status: error?.signal ?? error?.code ?? 0, lines: stdout.split('\n').slice(0, -1) });
    });
  });
}

async function runSimulated(root: string, script: string, seed: number): Promise<Outcome & { hash: string }> {
  const bed = createBed({ seed });
  try {
    bed.add('node', nodeProgram({ entry: join(root, script), root }));
    await bed.runUntil(() => bed.exits.length > 0);
    const [{ status, error }] = bed.exits as [(typeof bed.exits)[number]];
    if (error !== undefined && status === 1) throw error;
    const lines = bed.lines.filter(({ stream }) => stream === 'stdout').map(({ text }) => text);
    return { status, lines, hash: bed.hash() };
  } finally {
    await bed.close();
  }
}

describe(`the simulated modules on Node.js ${process.version}`, () => {
  it('each have a script', () => {
    const sources = scripts.map((script) => readFileSync(join(folder, script), 'utf8')).join();
    expect(Object.keys(builtinModules).filter((name) => !sources.includes(`'node:${name}'`))).toEqual([]);
  });

  it.each(scripts)('print what the real ones print in %s, and repeat exactly', async (script) => {
    const root = realpathSync(mkdtempSync(join(tmpdir(), 'pitchpole-conformance-')));
    onTestFinished(() => rmSync(root, { recursive: true }));
    cpSync(folder, root, { recursive: true });
    // The simulator goes first: if it changed the real files, the later runs would differ.
    const { hash, ...simulated } = await runSimulated(root, script, 1);
    const repeated = await runSimulated(root, script, 1);
    const real = await runReal(root, script);
    expect(real.lines).not.toEqual([]);
    expect(simulated).toEqual(real);
    expect(repeated.hash).toBe(hash);
  });
});
