import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { useStore } from './project.ts';

const { folder, pitchpole, crashStates } = useStore();

test.each(['table', 'log', 'queue'])('a correct %s passes, and says how many states were tried', async (KIND) => {
  const { code, text } = await crashStates({ KIND }, '--points', '2');
  expect(code, text).toBe(0);
  expect(text).toMatch(/2 passed.*; [1-9]\d* of \d+ states tried/);
});

test.each([
  ['syncs-late', 'log', 'append/write:log+answer/power', /lost-write|inconsistent-offsets/],
  ['syncs-late', 'queue', 'publish/write:log+answer/power', /lost-event/],
  ['splits-batches', 'table', 'writeMany/write:log/kill', /partial-batch/],
  ['ignores-errors', 'table', 'write/write:log/disk-full', /no-recovery|stale-read/],
  ['refuses-tears', 'log', 'append/write:log/torn-kill', /no-recovery/],
])('the bug %s of a %s fails on ext4 at %s', async (BUG, KIND, point, name) => {
  const { code, text, anomalies } = await crashStates({ BUG, KIND }, '--point', point);
  expect(code, text).toBe(1);
  expect(anomalies).toMatchObject([{ name: expect.stringMatching(name), because: expect.stringContaining('on ext4') }]);
});

test('one cause is one finding, whose disk replays and holds only what the run wrote', async () => {
  mkdirSync(join(folder(), 'seed'));
  writeFileSync(join(folder(), 'seed/customers'), 'Ada Lovelace');
  const variables = { BUG: 'syncs-late', SEEDED: '1' };
  const points = ['write', 'writeMany'].flatMap((action) => ['--point', `${action}/write:log+answer/power`]);
  const { text, anomalies, results, history } = await crashStates(variables, ...points);
  expect(text).toMatch(/2 failed/);
  expect(text).toMatch(/write log .* not durable\n +answer sent\n +✕ a power loss\n +✕ /);
  expect(anomalies).toMatchObject([{ id: 'power/write:log' }]);
  const disk = join(results, String(anomalies[0]?.disk));
  expect(execFileSync('tar', ['-tf', disk], { encoding: 'utf8' })).toBe('data/\ndata/log\ninherited.json\n');
  expect(gunzipSync(readFileSync(disk)).includes('Lovelace')).toBe(false);
  expect(readdirSync(join(folder(), 'seed'))).toEqual(['customers']);

  // Only the disk can fail a store without the bug.
  const replay = await pitchpole(['replay', history], { SEEDED: '1' });
  expect(replay.code, replay.text).toBe(1);
  expect(replay.text).toContain('finding power/write:log');
  rmSync(disk);
  expect(await pitchpole(['replay', history], variables)).toMatchObject({
    code: 64,
    text: expect.stringContaining('is missing'),
  });
});

test('a disk with a secret is not kept', async () => {
  const variables = { BUG: 'syncs-late', DB_PASSWORD: 'xk29-vv81-qq03' };
  const { code, text, results } = await crashStates(variables, '--point', 'write/write:log+answer/power');
  expect(code, text).toBe(1);
  expect(text).toContain('holds a secret');
  expect(readdirSync(results).filter((name) => name.includes('.disk.'))).toEqual([]);
});

test('a store may refuse a torn file unless it promises to repair it', async () => {
  const { code, text } = await crashStates(
    { BUG: 'refuses-tears', REPAIRS: 'no' },
    '--point',
    'write/write:log/torn-kill',
  );
  expect(code, text).toBe(0);
  expect(text).toContain('Note: the store refuses');
});

test('a store that refuses large values gets small ones', async () => {
  const { code, text } = await crashStates({ BUG: 'limits-size', KIND: 'log' }, '--points', '1');
  expect(code, text).toBe(0);
});

test.each([
  [{ BUG: 'is-large' }, 'more than 64 MiB'],
  [{ BUG: 'writes-elsewhere' }, 'does not start afresh'],
  [{ NODES: '2' }, 'more than one node'],
])('with %o it is refused by name', async (variables, reason) => {
  expect(await crashStates(variables)).toMatchObject({ code: 64, text: expect.stringContaining(reason) });
});

test('beside other patterns it is skipped with its reason, and the exit code stays', async () => {
  const { code, text } = await pitchpole(['run', '--grep', 'crash-states|generated', '--duration', '10s'], {
    BUG: 'is-large',
    KIND: 'log',
  });
  expect(code, text).toBe(0);
  expect(text).toMatch(/crash-states +SKIPPED.*more than 64 MiB/s);
});
