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
  ['refuses-tears', 'log', 'append/write:log/torn-kill', /no-recovery/],
])('the bug %s of a %s fails on ext4 at %s', async (BUG, KIND, point, name) => {
  const { code, text, anomalies } = await crashStates({ BUG, KIND }, '--point', point);
  expect(code, text).toBe(1);
  expect(anomalies).toMatchObject([{ name: expect.stringMatching(name), because: expect.stringContaining('on ext4') }]);
});

test.each([
  ['splits-batches', 'kill/write:log', ['writeMany/write:log/kill', 'writeMany/write:log/disk-full']],
  ['writes-late', 'kill/answer', ['write/write:singles+answer/kill', 'writeMany/write:batches+answer/kill']],
])('the bug %s is the one finding %s at %j', async (BUG, id, points) => {
  const flags = points.flatMap((point) => ['--point', point]);
  const { text, anomalies } = await crashStates({ BUG }, '--seed', '1', ...flags);
  expect(text).toContain('2 failed');
  expect(anomalies).toMatchObject([{ id }]);
});

test('two causes with the same exit message each keep their name', async () => {
  const points = ['--point', 'write/truncate:singles/kill', '--point', 'writeMany/truncate:batches/kill'];
  const { text, anomalies } = await crashStates({ BUG: 'rewrites-markers' }, ...points);
  expect(anomalies.map(({ id }) => id).sort(), text).toEqual(['kill/write:batches', 'kill/write:singles']);
});

test('when the budget runs out, the estimate counts the states that are left', async () => {
  // A fast host would otherwise try all states in time.
  const { text } = await crashStates({ BUG: 'starts-slowly' }, '--budget', '20s');
  const [, tried, all] = /(\d+) of (\d+) states tried/.exec(text) ?? [];
  expect(text).toContain(`The remaining ${Number(all) - Number(tried)} states would take`);
});

test('a failure that later operations hide on a real file system is repeated at its cause', async () => {
  const { text, anomalies } = await crashStates({ BUG: 'syncs-at-start' }, '--point', 'start/mkdir:runN/power-names');
  expect(anomalies, text).toMatchObject([{ id: 'power/write:log' }]);
  expect(text).not.toMatch(/mkdir run\d+.*\n +✕ a power loss/);
});

test('the picture of a full disk marks the write that failed', async () => {
  const { text, anomalies } = await crashStates({ BUG: 'ignores-errors' }, '--point', 'write/write:log/disk-full');
  expect(anomalies, text).toMatchObject([{ id: 'disk-full/write:log', because: expect.stringContaining('on ext4') }]);
  expect(text).toMatch(/write log .* disk full: [\d,]+ bytes? written/);
  expect(text).not.toContain('A second start');
});

test('a finding has the message of an exit, and says if a second start works', async () => {
  const { text } = await crashStates({ BUG: 'exits-after-repair' }, '--point', 'write/write:log/torn-kill');
  expect(text).toContain('(Error: the log was repaired). A second start worked');
});

test.each([
  ['power/write:log', 0],
  ['power/rename:log', 1],
])('with the known failure %s, the finding power/write:log gives the exit code %i', async (KNOWN, expected) => {
  const { code, text } = await crashStates({ BUG: 'syncs-late', KNOWN }, '--point', 'write/write:log+answer/power');
  expect(text).toContain('1 failed');
  expect(code, text).toBe(expected);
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
  expect(replay.text).toContain('Only the kept disks were tried');
  writeFileSync(join(folder(), 'seed/customers'), 'Grace Hopper');
  expect(await pitchpole(['replay', history], variables)).toMatchObject({
    code: 64,
    text: expect.stringContaining('have changed'),
  });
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
  expect(text).toContain('Only values of up to about 160 bytes');
});

test.each([
  [{ BUG: 'is-large' }, 'more than 64 MiB'],
  [{ BUG: 'writes-elsewhere' }, 'does not start afresh'],
  [{ BUG: 'has-many-files' }, 'more than 500 files'],
  [{ BUG: 'uses-io-uring' }, 'as with io_uring'],
  [{ BUG: 'never-starts' }, 'its command does not start. No recovery: n1 exited with code 2 (Error: no licence)'],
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
