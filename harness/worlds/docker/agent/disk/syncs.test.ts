import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type SyncTracer, traceSyncs } from './syncs.ts';

/**
 * Opens, writes, syncs and closes named descriptors on command, and prints each result. Node.js 24 would not do: it has an io_uring, and
 * so might have written again unseen.
 */
const program = `
import errno, os, sys
files = {}
for line in sys.stdin:
    action, *words = line.split()
    try:
        if action == 'open': files[words[0]] = os.open(sys.argv[1], os.O_CREAT | os.O_RDWR | sum(getattr(os, flag) for flag in words[1:]))
        if action == 'write': os.write(files[words[0]], b'x')
        if action == 'sync': os.fsync(files[words[0]])
        if action == 'close': os.close(files[words[0]])
        if action == 'remove': os.unlink(sys.argv[1])
        print('done', flush=True)
    except OSError as error:
        print(errno.errorcode[error.errno], flush=True)`;

const hasPython = spawnSync('python3', ['--version']).status === 0;
const canTrace = process.platform === 'linux' && process.arch === 'x64' && process.getuid?.() === 0;

describe.skipIf(!canTrace || !hasPython)('a process whose syncs are traced', () => {
  let folder: string;
  let child: ChildProcess;
  let tracer: SyncTracer;
  let send: (...actions: string[]) => Promise<string[]>;
  const failing = { delay: 0, overrides: [{ share: 1, answer: -5 }] };
  const working = { delay: 0, overrides: [] };
  const skipping = { delay: 0, overrides: [{ share: 1, answer: 0 }] };

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'pitchpole-syncs-'));
    child = spawn('python3', ['-c', program, join(folder, 'file')], { stdio: ['pipe', 'pipe', 'inherit'] });
    const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream });
    send = async (...actions) => {
      const answers: string[] = [];
      for (const action of actions) {
        child.stdin?.write(`${action}\n`);
        answers.push(((await once(lines, 'line')) as [string])[0]);
      }
      return answers;
    };
    await send('open a', 'write a');
    tracer = await traceSyncs([child.pid as number], failing);
  });
  afterEach(async () => {
    await tracer.stop();
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  });

  test('gets an error once, then successes that save nothing until it writes again', async () => {
    expect(await send('sync a')).toEqual(['EIO']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 1, refused: 1, empty: 0 });
    expect(await send('sync a', 'sync a')).toEqual(['done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 3, refused: 1, empty: 2 });
    expect(await send('write a', 'sync a')).toEqual(['done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 4, refused: 1, empty: 2 });
  });

  test('gets the error on each descriptor that was open, but not on later ones', async () => {
    await send('open b', 'open c', 'sync a', 'close c', 'open c');
    await tracer.handle(working);
    expect(await send('sync c', 'sync b', 'sync b', 'sync a')).toEqual(['done', 'EIO', 'done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 5, refused: 2, empty: 3 });
  });

  test.each(['O_SYNC', 'O_DSYNC'])('gets the error on a write to a file opened with %s', async (flag) => {
    expect(await send('write a', `open s ${flag}`, 'write s', 'close s', 'open s', 'write s')).toEqual([
      ...['done', 'done', 'EIO', 'done', 'done', 'done'],
    ]);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 1, refused: 1 });
  });

  test('waits for the removal of a file only if changes of metadata are delayed', async () => {
    await tracer.handle({ delay: 600, overrides: [] });
    expect(await send('remove', 'open b')).toEqual(['done', 'done']);
    await tracer.handle({ delay: 0.2, overrides: [], metadata: true });
    const startedAt = performance.now();
    expect(await send('remove')).toEqual(['done']);
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(200);
  });

  test('hangs in a sync until the next policy, if the delay is infinite', async () => {
    const hanging = { delay: Number.POSITIVE_INFINITY, overrides: [] };
    await tracer.handle(hanging);
    const answers: string[] = [];
    const synced = send('sync a').then((lines) => answers.push(...lines));
    await expect.poll(async () => (await tracer.handle(hanging)).syncs).toBe(1);
    await tracer.handle(hanging);
    expect(answers).toEqual([]);
    await tracer.handle(working);
    await synced;
    expect(answers).toEqual(['done']);
  });

  test('still performs synchronous writes when syncs are skipped', async () => {
    await tracer.handle(skipping);
    expect(await send('open s O_SYNC', 'write s', 'sync s')).toEqual(['done', 'done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 2, refused: 1, empty: 0 });
  });
});
