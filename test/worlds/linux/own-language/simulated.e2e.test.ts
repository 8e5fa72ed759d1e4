/** A client program and a server in Go, both in the simulator. */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { onPath } from '#harness/worlds/sim/native/on-path';
import { run } from '#test/testing/program';
import { createGoProject, edit } from './project.ts';

const image = 'pitchpole-test/absent';
const env = { PITCHPOLE_OFFLINE: '1', PITCHPOLE_EMPTY_ROOT: image };
const generated = ['run', 'kv/generated', '-w', 'sim', '--seed', '1', '--workers', '0'];
const lacksGo = onPath('go').length === 0;
if (lacksGo) console.log('skipped: a simulated client program (needs go)');

describe.skipIf(lacksGo || lacksLinux('a simulated client program'))('a client program', { timeout: 300_000 }, () => {
  test('serves a workload and loses answers, and an assertion that breaks after a crash is shrunk and replays', async () => {
    const folder = await createGoProject(image, '--nodes', '1');
    const passed = await run([...generated, '--seeds', '1', '--duration', '1s', '--json'], folder, env);
    expect(passed.code, passed.err).toBe(0);
    const failed = await run([...generated, '--search', '2m'], folder, { ...env, BUG: 'assertion' });
    expect(failed.out).toContain('n1 broke “a start finds no files” at server.go:7');
    const [, words = ''] = /npx pitchpole (replay \S+shrunk\S+)/.exec(failed.out) ?? [];
    const replayed = await run([...words.split(' '), '--json'], folder, { ...env, BUG: 'assertion' });
    expect([replayed.code, JSON.parse(replayed.out).differences]).toEqual([1, undefined]);
  });

  test('serves a contract and says who leads, and its hang is an error', { tags: 'release' }, async () => {
    const folder = await createGoProject(image);
    const failed = await run([...generated, '--seeds', '1'], folder, env);
    expect([failed.code, failed.out]).toEqual([
      1,
      expect.stringMatching(/Unavailable: n2, n3 were a connected majority/),
    ]);

    const hang = 'if r.ID > 30 { log.Print("stuck"); <-make(chan int) }\n\tswitch r.Action {';
    edit(folder, 'client/calls.go', (text) => text.replace('switch r.Action {', hang).replace('"net"', '"log"\n"net"'));
    execFileSync('sh', ['client/build.sh'], { cwd: folder });
    const { code, err } = await run([...generated, '--seeds', '1'], folder, env);
    expect([code, err]).toEqual([64, expect.stringMatching(/The client program hangs.*stuck/s)]);
  });
});
