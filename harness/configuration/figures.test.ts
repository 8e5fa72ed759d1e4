import { expect, it } from 'vitest';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { History } from '../core/model/types.ts';
import { figureOf } from './figures.ts';

/** A write every 100 ms for 10 s, each taking 10 ms, and a fault from 2 s to 6 s. */
function recovery(fails: (atMs: number) => boolean, events: History['events'] = []): string | undefined {
  const operations = Array.from({ length: 100 }, (_, index) => ({
    action: 'add',
    calledAt: milliseconds(100 * index),
    returnedAt: milliseconds(100 * index + 10),
    completion: fails(100 * index) ? { type: 'fail', error: 'refused' } : { type: 'ok', output: null },
  }));
  const history = { operations, events, faults: [{ from: seconds(2), until: seconds(6) }] };
  return figureOf('recovery', { history } as unknown as RunResult)?.text;
}

it('measures a failover from the start of the fault', () => {
  expect(recovery((at) => at >= 2000 && at < 3500)).toBe('requests succeeded again 1.51 s after the fault began');
});

it('does not take the requests that miss a dead backend for a recovery', () => {
  expect(recovery((at) => at >= 2000 && at <= 6000 && at % 300 === 0)).toBe(
    'requests failed until 110 ms after the fault ended',
  );
});

it('does not count the time for which the test kept a node down', () => {
  const restart = { at: seconds(3), node: 'n1', kind: 'started' } as const;
  expect(recovery((at) => at >= 2000 && at < 3500, [restart])).toBe('requests failed until 510 ms after the restart');
});

it('has no figure if requests keep failing', () => {
  expect(recovery((at) => at >= 2000)).toBeUndefined();
});
