import { expect, onTestFinished, test } from 'vitest';
import { caveatsIn, doubtsIn } from '#harness/core/faults/caveats';
import { nodeProgram } from '../node/program.ts';
import { writeProject } from '../node/testing/project.ts';
import type { ProgramSettings } from './deployment.ts';
import { noLimits } from './limits.ts';
import { createBed, scripted } from './testing/bed.ts';
import { deployed, ms, startToy } from './testing/toy-system.ts';

const mebibyte = 2 ** 20;

async function writeMebibytes(count: number): Promise<void> {
  const source = `for (let i = 0; i < ${count}; i++) try { require('fs').appendFileSync('log', Buffer.alloc(2 ** 20, 1)); } catch {}`;
  const bed = createBed({ limits: { ...noLimits, files: 8 * mebibyte } });
  onTestFinished(bed.close);
  bed.add('api', nodeProgram(writeProject({ 'main.cjs': source })));
  await bed.runUntil(() => bed.exits.length > 0);
}

test('a Node.js program that stores too much ends the run, even if it catches every error', async () => {
  await writeMebibytes(7);
  await expect(writeMebibytes(9)).rejects.toThrow('api stored more than 8 MiB on its disk');
});

async function caveatsAfterUsing(mebibytes: number, settings: Partial<ProgramSettings>) {
  const program = scripted(({ after, limits }) => after(1000 * ms, () => limits.measured(mebibytes * mebibyte, 0)));
  const { cluster, play, history } = await startToy({ programs: { api: deployed(program, settings) } });
  await play(() => cluster.sleep(2000 * ms));
  return [...caveatsIn(history()), ...doubtsIn(history())];
}

test.each([
  [500, {}, undefined],
  [700, {}, '512 MiB'],
  [700, { dockerDefaults: true }, undefined],
  [200, { memory: 128 * mebibyte }, '128 MiB'],
  [3000, { memory: 4096 * mebibyte }, undefined],
])('a node that uses %i MiB with %j has outgrown %s', async (mebibytes, settings, limit) => {
  const expected = limit === undefined ? [] : [expect.stringContaining(`api used more than ${limit} of memory`)];
  expect(await caveatsAfterUsing(mebibytes, settings)).toEqual(expected);
});

test('too much memory ends a run', async () => {
  await expect(caveatsAfterUsing(3000, {})).rejects.toThrow('api used more than 2 GiB of memory');
});
