import { describe, expect, test } from 'vitest';
import type { Fault, NodeEvent } from '../../harness/core/model/types.ts';
import { event, fault, historyOf, names } from '../lib/history.fixture.ts';
import { crashes } from './crashes.ts';

const check = (events: readonly NodeEvent[], faults: readonly Fault[] = []) =>
  crashes().check(historyOf({ events, faults }));

test('a node that was killed, paused or lost its power has not crashed by itself', () => {
  const events = [
    event('n1', 'started', 0),
    event('n1', 'killed', 5),
    event('n2', 'power-cut', 6),
    event('n1', 'started', 9),
  ];
  expect(check(events).valid).toBe('valid');
  expect(check([]).valid).toBe('valid');
});

test('a node whose code threw has, and the same error over and over is one script', () => {
  const verdict = check([
    event('n1', 'crashed', 5, 'Error: log has a gap'),
    event('n1', 'crashed', 9, 'Error: log has a gap'),
    event('n2', 'crashed', 7, 'Error: no such term'),
  ]);
  expect(names(verdict)).toEqual(['node-crashed']);
  expect(verdict.anomalies.map(({ because }) => because)).toEqual([
    'n1 crashed 2 times: Error: log has a gap',
    'n2 crashed: Error: no such term',
  ]);
});

describe('under a fault that an honest process may die of', () => {
  const full = fault('disk-full', ['n1'], 1000, 2000, { mayKill: ['disk-full'] });
  const failing = fault('disk-error', ['n1'], 1000, 2000, { mayKill: ['disk-error'] });
  const rotten = fault('bit-flip', ['n1'], 1000, 2000, { mayKill: ['disk-rot'] });
  const noSpace = 'Error: ENOSPC: no space left on device, write';
  const failedSync = 'Error: EIO: input/output error, fsync';

  test('a node that names it as it dies is acquitted, and told of', () => {
    const verdict = check([event('n1', 'crashed', 1500, noSpace)], [full]);
    expect(verdict).toMatchObject({
      valid: 'valid',
      summary: `no node crashed by itself; n1 died of disk-full: ${noSpace}`,
    });
  });

  test.each([
    ['a full disk, as PostgreSQL says it', 'disk-full', 'PANIC:  could not write: No space left on device'],
    ['a read-only disk', 'disk-read-only', "Error: EROFS: read-only file system, open '/data/log'"],
    ['too few files to open its own program', 'files', "Error: EMFILE: too many open files, open '/node.mjs'"],
    ['too little memory', 'memory', 'killed by the kernel: out of memory'],
  ])('%s', (_what, need, words) => {
    const lack = fault(need, ['n1'], 1000, 2000, { mayKill: [need] });
    expect(check([event('n1', 'crashed', 1500, words)], [lack]).valid).toBe('valid');
  });

  test('another node is convicted, and so is one that fell before it stood or long after it was healed', () => {
    expect(check([event('n2', 'crashed', 1500, noSpace)], [full]).valid).toBe('invalid');
    expect(check([event('n1', 'crashed', 999, noSpace)], [full]).valid).toBe('invalid');
    expect(check([event('n1', 'crashed', 3500, noSpace)], [full]).valid).toBe('invalid');
    const skipped = { ...full, skipped: 'cannot disk-full here' };
    expect(check([event('n1', 'crashed', 1500, noSpace)], [skipped]).valid).toBe('invalid');
  });

  test('one that stood still as it was healed may die of it when it goes on', () => {
    const slept = (until: number) => [
      event('n1', 'paused', 1500),
      event('n1', 'resumed', until),
      event('n1', 'crashed', until, failedSync),
    ];
    expect(check(slept(9000), [failing]).valid).toBe('valid');
    const later = [...slept(9000).slice(0, 2), event('n1', 'crashed', 12_000, failedSync)];
    expect(check(later, [failing]).valid).toBe('invalid');
  });

  test('a blunder is one whatever stands, and whoever else is excused', () => {
    const blunder = "TypeError: Cannot read properties of undefined (reading 'term')";
    for (const one of [full, failing, rotten]) {
      const verdict = check([event('n1', 'crashed', 1500, blunder), event('n1', 'crashed', 1600, noSpace)], [one]);
      expect(verdict.anomalies.map(({ because }) => because)).toContain(`n1 crashed: ${blunder}`);
    }
  });

  test('words that name something else leave it open, until it is healed', () => {
    const other = 'Error: log has a gap';
    const verdict = check([event('n1', 'crashed', 1500, other)], [full]);
    expect(verdict).toMatchObject({ valid: 'unknown', summary: `n1 died of disk-full or of a bug: ${other}` });
    // What is started by the heal finds all that it needs.
    expect(check([event('n1', 'crashed', 2000, other)], [full]).valid).toBe('invalid');
  });

  test('a damaged disk stays damaged: a node may refuse to start on it whenever it is asked to', () => {
    const refusal = 'Error: the snapshot is damaged at byte 0';
    expect(
      check([event('n1', 'crashed', 2000, refusal), event('n1', 'crashed', 60_000, refusal)], [rotten]),
    ).toMatchObject({ valid: 'valid', summary: `no node crashed by itself; n1 died of bit-flip 2 times: ${refusal}` });
    expect(check([event('n2', 'crashed', 2000, refusal)], [rotten]).valid).toBe('invalid');
  });
});

test('a fault that takes nothing from a process excuses nothing', () => {
  const power = fault('power', ['n1'], 1000, 2000);
  const words = 'Error: the log is damaged: entry 5 follows entry 3';
  expect(check([event('n1', 'crashed', 2000, words)], [power]).valid).toBe('invalid');
  expect(check([event('n1', 'crashed', 1500, 'Error: EIO: input/output error, fsync')], [power]).valid).toBe('invalid');
});
