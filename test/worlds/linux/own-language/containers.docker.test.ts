/** A client program and a server in Go, both in containers. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { baseImage } from '#harness/worlds/docker/images/images';
import { onPath } from '#harness/worlds/sim/native/on-path';
import { run } from '#test/testing/program';
import { createGoProject, edit } from './project.ts';

test('a client program gets its answers lost, and an assertion that breaks after a crash fails the run', async ({
  skip,
}) => {
  skip(onPath('go').length === 0, 'needs go');
  const folder = await createGoProject(await baseImage({ engine: connectEngine() }), '--nodes', '1');
  const plans = `faults: { both: [{ nemesis: 'reset', options: { answers: 0.3 }, first: 0, lasts: '2s', gap: '9s' }, { nemesis: 'kill', first: '2.5s', lasts: '100ms', gap: '9s' }] },`;
  edit(folder, 'pitchpole.config.ts', (text) => text.replace('clients:', `${plans} clients:`));
  const words = ['run', 'kv/both', '--seeds', '1', '--duration', '4s'];
  const failed = await run(words, folder, { BUG: 'assertion' });
  expect([failed.code, failed.out], failed.err).toEqual([1, expect.stringContaining('broke “a start finds no files”')]);
  const history = execFileSync('sh', ['-c', 'cat .pitchpole/runs/*/*.jsonl'], { cwd: folder, encoding: 'utf8' });
  expect(history).toMatch(/"type":"info","error":"read tcp [^"]*connection abort/);

  const { code, err } = await run(words, folder, { BUG: 'http' });
  expect([code, err]).toEqual([64, expect.stringContaining('change `ask` in calls.go')]);
});
