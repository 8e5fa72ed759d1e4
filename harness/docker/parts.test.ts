import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { reasonOf } from './engine/engine.ts';
import { createFiles } from './entry/files.ts';
import { createTimers } from './entry/timers.ts';
import { exposition } from './entry.ts';
import { isEnding, isTooLow } from './faults/limit-faults.ts';
import { tarball } from './images/tarball.ts';
import { lastOutputOf } from './nodes/last-output.ts';
import { isTaken } from './nodes/network.ts';
import { untilReady } from './nodes/readiness.ts';

describe('an archive', () => {
  test('is what tar itself unpacks, bytes and modes', () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-tar-'));
    try {
      const long = 'x'.repeat(1025);
      writeFileSync(
        join(folder, 'a.tar'),
        tarball([
          { name: 'sub/one', bytes: long },
          { name: 'two', bytes: '', mode: 0o755 },
        ]),
      );
      execFileSync('tar', ['-C', folder, '-xf', join(folder, 'a.tar')]);
      expect(readFileSync(join(folder, 'sub/one'), 'utf8')).toBe(long);
      expect(statSync(join(folder, 'two')).mode & 0o777).toBe(0o755);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test('refuses a name that the format would cut off', () => {
    expect(() => tarball([{ name: 'n'.repeat(101), bytes: '' }])).toThrow('name too long');
  });
});

describe('the engine', () => {
  test('is quoted without its library’s decoration', () => {
    const error = Object.assign(new Error('(HTTP code 404) no such container - No such image: x:1 '), {
      statusCode: 404,
    });
    expect(reasonOf(error)).toBe('docker said 404: No such image: x:1');
    expect(reasonOf(new Error('connect ENOENT\nat somewhere'))).toBe('connect ENOENT');
  });
});

describe('a refusal of the engine', () => {
  test.each([
    ['runc 1.0 and later', 'unable to set memory limit to 6291456 (current usage: 51802112, peak usage: 52330496)'],
    ['runc on cgroup v2', 'rejecting memory limit 6291456 <= usage 51802112'],
    ['runc on cgroup v2, of swap', 'rejecting memory+swap limit 6291456 <= usage 51802112'],
    ['older ones and crun', 'write /sys/fs/cgroup/memory/x/memory.limit_in_bytes: device or resource busy'],
  ])('of a memory limit below what is in use is known in the words of %s', (_, words) => {
    expect(isTooLow(words)).toBe(true);
    expect(isTaken(words)).toBe(false);
  });

  test.each([
    ['Docker', 'Pool overlaps with other one on this address space'],
    ['Podman', 'subnet 198.19.7.0/24 is already used on the host or by another config'],
    ['Podman with CNI', 'subnet 198.19.7.0/24 is being used by a network interface'],
  ])('of a subnet that is in use is known in the words of %s', (_, words) => {
    expect(isTaken(words)).toBe(true);
    expect(isTooLow(words)).toBe(false);
  });

  test.each(['cannot update a stopped container', 'Cannot update container f3e5853b: ttrpc: closed: unknown'])(
    'to limit a container that is just ending is known in the words `%s`',
    (words) => expect([isEnding(words), isTooLow(words)]).toEqual([true, false]),
  );

  test('for another reason is taken for none of these', () => {
    for (const words of [
      'permission denied',
      'network name pitchpole-1 already used',
      'Minimum memory limit allowed is 6MB',
    ]) {
      expect([isTooLow(words), isTaken(words), isEnding(words)]).toEqual([false, false, false]);
    }
  });
});

describe('the last output of a process', () => {
  test.each([
    [
      'of our own nodes are what they crashed of',
      ['{"crashed":"Error: EIO: i/o error, fsync","stack":"…"}'],
      'Error: EIO: i/o error, fsync',
    ],
    [
      'of Node are above what it was holding',
      [
        'node:fs:573',
        '  return binding.open(',
        '',
        "Error: EMFILE: too many open files, open '/node.mjs'",
        '    at Object.openSync (node:fs:573:18) {',
        "  code: 'EMFILE',",
        '}',
        '',
        'Node.js v20.20.2',
      ],
      "Error: EMFILE: too many open files, open '/node.mjs'",
    ],
    ['are the last ones where none tells', ['so long', 'and thanks', ''], 'and thanks'],
    ['may be none', [''], ''],
  ])('%s', (_title, lines, words) => {
    expect(lastOutputOf(lines)).toBe(words);
  });
});

describe('inside a node’s container', () => {
  test('metrics are Prometheus text, and other names are made to fit', () => {
    const metrics = new Map([
      ['consensus_leader_elections_total', 3],
      ['p99 (ms)', 1.5],
    ]);
    expect(exposition(metrics)).toBe('consensus_leader_elections_total 3\np99__ms_ 1.5\n');
  });

  test('syncs of one file complete in their order, each after the handler that asked for it', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-files-'));
    try {
      const disk = createFiles(folder, (handler) => handler());
      const order: string[] = [];
      await new Promise<void>((resolve) => {
        for (const name of ['first', 'second', 'third']) {
          disk.append('log', new Uint8Array([1]));
          disk.sync('log', () => {
            order.push(name);
            if (name === 'third') resolve();
          });
        }
        order.push('handler ended');
      });
      expect(order).toEqual(['handler ended', 'first', 'second', 'third']);
      expect(disk.read('log')).toEqual(new Uint8Array([1, 1, 1]));
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test('what is not there cannot be truncated, renamed or removed, as in the simulator', () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-files-'));
    try {
      const disk = createFiles(folder, (handler) => handler());
      expect(() => disk.truncate('x', 0)).toThrow();
      expect(() => disk.rename('x', 'y')).toThrow();
      expect(() => disk.remove('x')).toThrow();
      disk.append('../escape', new Uint8Array([1]));
      expect(disk.list()).toEqual(['../escape']);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  test('a timer that is set again rings once, and not before its time', async () => {
    const timers = createTimers((handler) => handler());
    const began = performance.now();
    const rang: number[] = [];
    timers.set('gone', 1_000_000, () => rang.push(-1));
    timers.cancel('gone');
    timers.set('again', 1_000_000, () => rang.push(-2));
    await new Promise<void>((resolve) => {
      timers.set('again', 30_000_000, () => {
        rang.push(performance.now() - began);
        resolve();
      });
    });
    expect(rang).toHaveLength(1);
    expect(rang[0]).toBeGreaterThanOrEqual(30);
  });
});

test('who interrupts a run does not wait for a node that never serves', async () => {
  const silent = { lastOutput: () => '', lines: () => 0, health: async () => undefined };
  const node = {
    id: 'n1',
    setting: { image: 'toy', ports: [80] },
    alive: () => true,
    running: () => true,
    port: () => undefined,
    ...silent,
  };
  const interruption = new AbortController();
  const waiting = untilReady(node, {
    ...{ target: { name: 'toy' }, http: new Agent(), mainPort: 80, listeners: async () => [] },
    signal: interruption.signal,
  });
  interruption.abort();
  await expect(waiting).rejects.toThrow('The run was interrupted before n1 served.');
});
