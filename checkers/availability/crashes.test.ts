import { describe, expect, test } from 'vitest';
import type { Fault, NodeEvent } from '../../harness/core/model/types.ts';
import { event, fault, historyOf, names } from '../lib/history.fixture.ts';
import { crashes } from './crashes.ts';

const check = (events: readonly NodeEvent[], faults: readonly Fault[] = []) =>
  crashes().check(historyOf({ events, faults }));

test('a kill or a power cut is not a crash', () => {
  const events = [
    event('n1', 'started', 0),
    event('n1', 'killed', 5),
    event('n2', 'power-cut', 6),
    event('n1', 'started', 9),
  ];
  expect(check(events).valid).toBe('valid');
  expect(check([]).valid).toBe('valid');
});

test('an exception is a crash, and repeats of the same error are one anomaly', () => {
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

describe('with a restart policy', () => {
  const killDb = [fault('kill', ['db'], 1000, 2000)];
  const exit = (at: number, code = 1): NodeEvent => ({
    ...event('worker', 'crashed', at, 'TypeError: fetch failed'),
    data: { restartedAfterCode: code },
  });

  test('an exit during or soon after a fault on another node is expected', () => {
    expect(check([exit(1500), exit(2500)], killDb).valid).toBe('valid');
  });

  test('a failed assertion is a crash even then', () => {
    const assertion = { ...exit(1500), name: 'AssertionError [ERR_ASSERTION]: a job has two owners' };
    expect(check([assertion], killDb).valid).toBe('invalid');
  });

  test('a clean exit is not a crash', () => {
    expect(check([exit(500, 0)]).valid).toBe('valid');
  });

  test('a crash before any fault, or long after the last heal, is still a crash', () => {
    expect(check([exit(500)], killDb).valid).toBe('invalid');
    expect(check([exit(1500), exit(13_000)], killDb).valid).toBe('invalid');
  });
});

describe('during a fault that can be fatal to a correct process', () => {
  const full = fault('disk-full', ['n1'], 1000, 2000, { mayKill: ['disk-full'] });
  const failing = fault('disk-error', ['n1'], 1000, 2000, { mayKill: ['disk-error'] });
  const rotten = fault('bit-flip', ['n1'], 1000, 2000, { mayKill: ['disk-rot'] });
  const noSpace = 'Error: ENOSPC: no space left on device, write';
  const failedSync = 'Error: EIO: input/output error, fsync';

  test('an exit that names the injected error passes and is reported', () => {
    const verdict = check([event('n1', 'crashed', 1500, noSpace)], [full]);
    expect(verdict).toMatchObject({
      valid: 'valid',
      summary: `no unexpected crashes; n1 exited because of disk-full: ${noSpace}`,
    });
  });

  test.each([
    ['a full disk, as PostgreSQL reports it', 'disk-full', 'PANIC:  could not write: No space left on device'],
    ['a read-only disk', 'disk-read-only', "Error: EROFS: read-only file system, open '/data/log'"],
    ['too few files to open its own program', 'files', "Error: EMFILE: too many open files, open '/node.mjs'"],
    ['too little memory', 'memory', 'killed by the kernel: out of memory'],
  ])('%s', (_what, need, words) => {
    const lack = fault(need, ['n1'], 1000, 2000, { mayKill: [need] });
    expect(check([event('n1', 'crashed', 1500, words)], [lack]).valid).toBe('valid');
  });

  test('an exit fails on another node, before the fault, or long after the heal', () => {
    expect(check([event('n2', 'crashed', 1500, noSpace)], [full]).valid).toBe('invalid');
    expect(check([event('n1', 'crashed', 999, noSpace)], [full]).valid).toBe('invalid');
    expect(check([event('n1', 'crashed', 3500, noSpace)], [full]).valid).toBe('invalid');
    const skipped = { ...full, skipped: 'cannot disk-full here' };
    expect(check([event('n1', 'crashed', 1500, noSpace)], [skipped]).valid).toBe('invalid');
  });

  test('a node that was paused at the heal may exit when it resumes', () => {
    const slept = (until: number) => [
      event('n1', 'paused', 1500),
      event('n1', 'resumed', until),
      event('n1', 'crashed', until, failedSync),
    ];
    expect(check(slept(9000), [failing]).valid).toBe('valid');
    const later = [...slept(9000).slice(0, 2), event('n1', 'crashed', 12_000, failedSync)];
    expect(check(later, [failing]).valid).toBe('invalid');
  });

  test('a programming error fails during any fault', () => {
    const typeError = "TypeError: Cannot read properties of undefined (reading 'term')";
    for (const active of [full, failing, rotten]) {
      const verdict = check([event('n1', 'crashed', 1500, typeError), event('n1', 'crashed', 1600, noSpace)], [active]);
      expect(verdict.anomalies.map(({ because }) => because)).toContain(`n1 crashed: ${typeError}`);
    }
  });

  test('an unrelated error is inconclusive until the heal', () => {
    const other = 'Error: log has a gap';
    const verdict = check([event('n1', 'crashed', 1500, other)], [full]);
    expect(verdict).toMatchObject({ valid: 'unknown', summary: `n1 exited because of disk-full or a bug: ${other}` });
    // A node that the heal restarts has a working disk.
    expect(check([event('n1', 'crashed', 2000, other)], [full]).valid).toBe('invalid');
  });

  test('disk damage is permanent, so a node may refuse to start at any later time', () => {
    const refusal = 'Error: the snapshot is damaged at byte 0';
    expect(
      check([event('n1', 'crashed', 2000, refusal), event('n1', 'crashed', 60_000, refusal)], [rotten]),
    ).toMatchObject({ valid: 'valid', summary: expect.stringContaining('n1 exited because of bit-flip 2 times') });
    expect(check([event('n2', 'crashed', 2000, refusal)], [rotten]).valid).toBe('invalid');
  });
});

test('a fault that removes no resource explains no crash', () => {
  const power = fault('power', ['n1'], 1000, 2000);
  const words = 'Error: the log is damaged: entry 5 follows entry 3';
  expect(check([event('n1', 'crashed', 2000, words)], [power]).valid).toBe('invalid');
  expect(check([event('n1', 'crashed', 1500, 'Error: EIO: input/output error, fsync')], [power]).valid).toBe('invalid');
});
