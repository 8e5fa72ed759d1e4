/** A static program in the simulator, without its image. */
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { lacksLinux } from '#harness/worlds/sim/linux/testing/cases';
import { run, start } from '../../testing/program.ts';
import { createProject, powerLoss } from './project.ts';

const storeThat = (...options: string[]) => createProject({ command: ['/app/cases', 'store', ...options] });

/** The real processes of kernels that have not ended. */
const kernels = () =>
  readdirSync('/proc').flatMap((pid) => {
    try {
      const [, name, state, parent] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ');
      return name === '(pitchpole-kerne)' && state !== 'Z' ? [{ pid, parent: Number(parent) }] : [];
    } catch {
      return [];
    }
  });

describe.skipIf(lacksLinux('a simulated static program'))('a static program', { timeout: 300_000 }, () => {
  test('fails if it does not sync, replays exactly, and is noticed to have changed', async () => {
    const folder = await storeThat();
    const failed = await run(powerLoss, folder);
    expect(failed.code, failed.out + failed.err).toBe(1);
    expect(failed.err).toContain('An empty root takes the place of the image');

    const [, image = '', words = ''] = /PITCHPOLE_EMPTY_ROOT=(\S+) npx pitchpole (replay .*)/.exec(failed.out) ?? [];
    const replayed = await run([...words.split(' '), '--json'], folder, { PITCHPOLE_EMPTY_ROOT: image });
    const { file, differences } = JSON.parse(replayed.out);
    expect([replayed.code, differences]).toEqual([1, undefined]);
    expect((await run(['shrink', file], folder)).code).toBe(3);

    appendFileSync(join(folder, 'app/cases'), 'rebuilt');
    const changed = await run(['replay', file, '--json'], folder);
    expect(changed.err).toContain('PITCHPOLE_EMPTY_ROOT names');
    expect(JSON.parse(changed.out).differences).toEqual([expect.stringContaining('the program of n1 has changed')]);
  });

  test('passes if it syncs, and the result names a call that was missing', async () => {
    const { code, out } = await run(powerLoss, await storeThat('syncs', 'watches'));
    expect([code, out]).toEqual([0, expect.stringContaining('inotify_init1')]);
  });

  test('is inconclusive if a missing call may explain its failure', async () => {
    const { code, out } = await run(powerLoss, await storeThat('watches'));
    expect([code, out]).toEqual([2, expect.stringContaining('the simulator lacks the system call `inotify_init1`')]);
  });

  test('is inconclusive if it does not start after a missing call', { tags: 'release' }, async () => {
    const { code, out } = await run(powerLoss, await createProject({ command: ['/app/cases', 'watch'] }));
    expect([code, out]).toEqual([2, expect.stringContaining('the simulator lacks the system call `inotify_init1`')]);
  });

  test('passes only in part if no power loss could reach its files', { tags: 'release' }, async () => {
    const { code, out } = await run([...powerLoss, '--fail-on', 'partial'], await storeThat('strays'));
    expect([code, out]).toEqual([2, expect.stringContaining('no node had a file in its `dataFolder`')]);
  });

  test('passes only in part if it reads files outside its data folder', async () => {
    const { code, out } = await run([...powerLoss, '--fail-on', 'partial'], await storeThat('strays', 'locks'));
    expect([code, out]).toEqual([2, expect.stringContaining('disk faults did not reach `/tmp/')]);
  });

  test('may read the files that `ignore` lists', { tags: 'release' }, async () => {
    const command = ['/app/cases', 'store', 'strays', 'locks'];
    const { code, out } = await run(
      powerLoss,
      await createProject({ command }, "programs: { n1: { ignore: ['/tmp'] } },"),
    );
    expect([code, out]).toEqual([0, expect.not.stringContaining('did not reach')]);
  });

  test('needs its image for a health check in a shell', async () => {
    const folder = await createProject({ command: ['/app/cases', 'store'], healthCheck: { command: 'true' } });
    const { code, err } = await run(powerLoss, folder);
    expect([code, err]).toEqual([69, expect.stringContaining('its health check is no mounted static program')]);
  });

  test('is not simulated unless that is asked for', async () => {
    const folder = await storeThat();
    expect((await run(['run'], folder)).err).toContain('-w docker');
    expect((await run(['explain', 'store/generated'], folder)).out).toContain('-w docker');
  });

  test('needs a C compiler', async () => {
    const folder = await storeThat();
    const { code, err } = await run(powerLoss, folder, { CC: 'absent', XDG_CACHE_HOME: folder });
    expect([code, err]).toEqual([69, expect.stringContaining('Linux programs need a C compiler')]);
  });

  test('leaves no process after kill -9', async () => {
    const { child, ended } = start(
      ['run', 'store/generated', '-w', 'sim', '--duration', '1h'],
      await storeThat('syncs', 'forks'),
    );
    onTestFinished(() => void child.kill('SIGKILL'));
    let own: string[] = [];
    const countOwn = () => {
      own = kernels()
        .filter(({ parent }) => parent === child.pid)
        .map(({ pid }) => pid);
      return own.length;
    };
    await expect.poll(countOwn, { timeout: 200_000 }).toBeGreaterThan(1);
    child.kill('SIGKILL');
    await ended;
    await expect.poll(() => kernels().filter(({ pid }) => own.includes(pid)), { timeout: 60_000 }).toEqual([]);
  });
});
