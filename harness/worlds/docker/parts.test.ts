import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { lastOutputOf } from '../common/last-output.ts';
import { reasonOf } from './engine/engine.ts';
import { createFiles } from './entry/files.ts';
import { createTimers } from './entry/timers.ts';
import { exposition } from './entry.ts';
import { isMemoryTooLowError } from './faults/limit-faults.ts';
import { packAsRoot, tarball } from './images/tarball.ts';
import { isTaken } from './nodes/network.ts';

describe('an archive', () => {
  test('is extracted by tar with the same contents and modes', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-tar-'));
    try {
      const long = 'x'.repeat(1025);
      writeFileSync(
        join(folder, 'a.tar'),
        await tarball([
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

  test('of a folder keeps its links and modes, and belongs to root', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-tar-'));
    try {
      writeFileSync(join(folder, 'program'), '');
      chmodSync(join(folder, 'program'), 0o4777);
      symlinkSync('program', join(folder, 'link'));
      await packAsRoot(join(folder, 'a.tar'), folder, ['program', 'link']);
      const listing = execFileSync('tar', ['--numeric-owner', '-tvf', join(folder, 'a.tar')], { encoding: 'utf8' });
      expect(listing).toMatch(/^-rwsrwxrwx 0\/0 .* program\nl.* link -> program\n$/);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

describe('an engine error', () => {
  test('is quoted without the client library’s prefix', () => {
    const error = Object.assign(new Error('(HTTP code 404) no such container - No such image: x:1 '), {
      statusCode: 404,
    });
    expect(reasonOf(error)).toBe('Docker returned 404: No such image: x:1');
    expect(reasonOf(new Error('connect ENOENT\nat somewhere'))).toBe('connect ENOENT');
  });
});

describe('a rejection by the engine', () => {
  test.each([
    ['runc 1.0 and later', 'unable to set memory limit to 6291456 (current usage: 51802112, peak usage: 52330496)'],
    ['runc on cgroup v2', 'rejecting memory limit 6291456 <= usage 51802112'],
    ['runc on cgroup v2, of swap', 'rejecting memory+swap limit 6291456 <= usage 51802112'],
    ['older ones and crun', 'write /sys/fs/cgroup/memory/x/memory.limit_in_bytes: device or resource busy'],
  ])('of a memory limit below current usage is recognised from %s', (_, message) => {
    expect(isMemoryTooLowError(message)).toBe(true);
    expect(isTaken(message)).toBe(false);
  });

  test.each([
    ['Docker', 'Pool overlaps with other one on this address space'],
    ['Podman', 'subnet 198.19.7.0/24 is already used on the host or by another config'],
    ['Podman with CNI', 'subnet 198.19.7.0/24 is being used by a network interface'],
  ])('of a subnet that is in use is recognised from %s', (_, message) => {
    expect(isTaken(message)).toBe(true);
    expect(isMemoryTooLowError(message)).toBe(false);
  });

  test('for another reason matches neither', () => {
    for (const message of [
      'permission denied',
      'network name pitchpole-1 already used',
      'Minimum memory limit allowed is 6MB',
    ]) {
      expect([isMemoryTooLowError(message), isTaken(message)]).toEqual([false, false]);
    }
  });
});

describe('the last output of a process', () => {
  test.each([
    [
      'is the crash message of a built-in node',
      ['{"crashed":"Error: EIO: i/o error, fsync","stack":"…"}'],
      'Error: EIO: i/o error, fsync',
    ],
    [
      'is the error line above Node’s stack trace',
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
    ['is not a remark in parentheses', ['Error: refused', '(More on this error: /e3q8)'], 'Error: refused'],
    ['is the last line if none is an error', ['so long', 'and thanks', ''], 'and thanks'],
    ['may be empty', [''], ''],
  ])('%s', (_title, lines, message) => {
    expect(lastOutputOf(lines)).toBe(message);
  });
});

describe('inside a node’s container', () => {
  test('metrics are Prometheus text, and invalid names are sanitised', () => {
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

  test('a missing file cannot be truncated, renamed or removed, as in the simulator', () => {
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

  test('a timer that is set again fires once, and not early', async () => {
    const timers = createTimers((handler) => handler());
    const began = performance.now();
    const fired: number[] = [];
    timers.set('gone', 1_000_000, () => fired.push(-1));
    timers.cancel('gone');
    timers.set('again', 1_000_000, () => fired.push(-2));
    await new Promise<void>((resolve) => {
      timers.set('again', 30_000_000, () => {
        fired.push(performance.now() - began);
        resolve();
      });
    });
    expect(fired).toHaveLength(1);
    expect(fired[0]).toBeGreaterThanOrEqual(30);
  });
});
