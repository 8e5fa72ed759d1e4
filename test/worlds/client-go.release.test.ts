/** Runs the example Go client against a small store on the loopback interface. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientProgram } from '../../api/index.ts';
import { runRegister } from '../testing/loopback.ts';
import { root } from '../testing/program.ts';

test('the Go client serves all clients from one process', async ({ skip, onTestFinished }) => {
  if (spawnSync('go', ['version']).status !== 0) skip('go is not installed');
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-client-go-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const program = join(folder, 'client');
  const built = spawnSync('go', ['build', '-o', program, join(root, 'examples/clients/client.go')]);
  expect(String(built.stderr)).toBe('');
  const { outcomes, ...good } = await runRegister(clientProgram([program], { shared: true }));
  expect(good).toEqual({ swap: { type: 'fail', error: 'precondition' }, valid: 'valid', doubts: [], anomalies: [] });
  expect([...outcomes]).toEqual(expect.arrayContaining(['read ok', 'write ok', 'cas ok']));
});
