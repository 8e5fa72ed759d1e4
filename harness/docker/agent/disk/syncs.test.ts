import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type SyncTracer, traceSyncs } from './syncs.ts';

/** Does as it is told: opens, writes, syncs and closes files by names of ours, and says what came of it. */
const program = `
const fs = require('fs'); const files = {};
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const [action, name, flags] = line.split(' ');
  try {
    if (action === 'open') files[name] = fs.openSync(process.argv[1], fs.constants.O_CREAT | fs.constants.O_RDWR | (fs.constants[flags] ?? 0));
    if (action === 'write') fs.writeSync(files[name], 'x');
    if (action === 'sync') fs.fsyncSync(files[name]);
    if (action === 'close') fs.closeSync(files[name]);
    console.log('done');
  } catch (error) { console.log(error.code); }
});`;

const canTrace = process.platform === 'linux' && process.arch === 'x64' && process.getuid?.() === 0;

describe.skipIf(!canTrace)('a process whose syncs are traced', () => {
  let folder: string;
  let child: ChildProcess;
  let tracer: SyncTracer;
  let say: (...actions: string[]) => Promise<string[]>;
  const failing = { delay: 0, instead: [{ share: 1, answer: -5 }] };
  const working = { delay: 0, instead: [] };
  const lying = { delay: 0, instead: [{ share: 1, answer: 0 }] };

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'pitchpole-syncs-'));
    child = spawn(process.execPath, ['-e', program, join(folder, 'file')], { stdio: ['pipe', 'pipe', 'inherit'] });
    const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream });
    say = async (...actions) => {
      const answers: string[] = [];
      for (const action of actions) {
        child.stdin?.write(`${action}\n`);
        answers.push(((await once(lines, 'line')) as [string])[0]);
      }
      return answers;
    };
    await say('open a', 'write a');
    tracer = await traceSyncs([child.pid as number], failing);
  });
  afterEach(async () => {
    await tracer.stop();
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  });

  test('is told of a failure once, and then of a success that saves nothing, until it writes again', async () => {
    expect(await say('sync a')).toEqual(['EIO']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 1, refused: 1, empty: 0 });
    expect(await say('sync a', 'sync a')).toEqual(['done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 3, refused: 1, empty: 2 });
    expect(await say('write a', 'sync a')).toEqual(['done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 4, refused: 1, empty: 2 });
  });

  test('hears of it through each descriptor that was open, and through none that it opens afterwards', async () => {
    await say('open b', 'open c', 'sync a', 'close c', 'open c');
    await tracer.handle(working);
    expect(await say('sync c', 'sync b', 'sync b', 'sync a')).toEqual(['done', 'EIO', 'done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 5, refused: 2, empty: 3 });
  });

  test.each(['O_SYNC', 'O_DSYNC'])(
    'syncs by writing to a file that it opened with %s, and that fails too',
    async (flag) => {
      expect(await say('write a', `open s ${flag}`, 'write s', 'close s', 'open s', 'write s')).toEqual([
        ...['done', 'done', 'EIO', 'done', 'done', 'done'],
      ]);
      expect(await tracer.handle(working)).toMatchObject({ syncs: 1, refused: 1 });
    },
  );

  test('hears no lie about a write, which is done', async () => {
    await tracer.handle(lying);
    expect(await say('open s O_SYNC', 'write s', 'sync s')).toEqual(['done', 'done', 'done']);
    expect(await tracer.handle(working)).toMatchObject({ syncs: 2, refused: 1, empty: 0 });
  });
});
