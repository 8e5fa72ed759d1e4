import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { sampled } from '../../test/testing/sample.ts';
import { type Draft, fail, historyOf, info, names, note, ok, open } from '../lib/history.fixture.ts';
import { dataLoss } from './data-loss.ts';

const check = (operations: readonly Draft[]) => dataLoss().check(historyOf({ operations }));
const final = { phase: 'final', key: 'k0' } as const;
const key = { key: 'k0' } as const;

test('an empty history is valid', () => {
  expect(check([]).valid).toBe('valid');
});

describe('a lost write', () => {
  test('is an acknowledged value that no final read has', () => {
    const verdict = check([
      ok('append', 1, null, 0, 10, key),
      ok('append', 2, null, 20, 30, { ...key, node: 'n2' }),
      ok('read', null, [1, 2], 35, 38, key),
      ok('read', null, [1], 100, 110, final),
    ]);
    expect(names(verdict)).toEqual(['lost-write']);
    expect(verdict.anomalies[0]?.operations).toEqual([1, 2, 3]);
    expect(verdict.anomalies[0]?.because).toContain('n2');
  });

  test('is not proven by a read in the main phase, because a replica may lag', () => {
    const read = ok('read', null, [], 20, 30, { ...key, phase: 'main' });
    expect(check([ok('append', 1, null, 0, 10, key), read]).valid).toBe('unknown');
  });

  test('is attributed to the node that the client was redirected to', () => {
    const { summary } = check([ok('add', 1, { by: 'n5' }, 0, 10, key), ok('read', null, [], 100, 110, final)]);
    expect(summary).toContain('n5 acknowledged 1');
  });

  test('is not reported if one final read has the value', () => {
    const verdict = check([
      ok('append', 1, null, 0, 10, key),
      ok('read', null, [], 100, 110, { ...final, node: 'n1' }),
      ok('read', null, [1], 100, 110, { ...final, node: 'n2' }),
    ]);
    expect(verdict.valid).toBe('valid');
  });

  test('is not reported if the outcome is unknown or the operation is open', () => {
    const verdict = check([
      info('append', 1, 0, 10, key),
      open('append', 2, 20, key),
      ok('read', null, [], 100, 110, final),
    ]);
    expect(verdict.valid).toBe('valid');
  });

  test('is not reported if the write failed', () => {
    expect(check([fail('append', 1, 0, 10, key), ok('read', null, [], 100, 110, final)]).valid).toBe('valid');
  });

  test('is checked per key', () => {
    const verdict = check([
      ok('append', 1, null, 0, 10, { key: 'a' }),
      ok('append', 2, null, 0, 10, { key: 'b' }),
      ok('read', null, [2], 100, 110, { phase: 'final', key: 'a' }),
      ok('read', null, [2], 100, 110, { phase: 'final', key: 'b' }),
    ]);
    expect(names(verdict)).toEqual(['lost-write', 'phantom-read']);
  });

  test('is detected in sets too', () => {
    const history = [ok('add', 1, null, 0, 10, key), ok('add', 2, null, 0, 10, key)];
    expect(names(check([...history, ok('read', null, [2], 100, 110, final)]))).toEqual(['lost-write']);
    expect(check([...history, ok('read', null, [2, 1], 100, 110, final)]).valid).toBe('valid');
  });
});

describe('the verdict is unknown', () => {
  test('if no read follows the acknowledgement', () => {
    expect(check([ok('append', 1, null, 0, 10, key)]).valid).toBe('unknown');
    expect(check([ok('read', null, [], 0, 5, key), ok('append', 1, null, 6, 10, key)]).valid).toBe('unknown');
  });

  test('if the final reads did not succeed', () => {
    expect(check([ok('append', 1, null, 0, 10, key), info('read', null, 100, 110, final)]).valid).toBe('unknown');
  });
});

describe('a phantom read', () => {
  test('is a value whose write is missing, failed, or had not begun', () => {
    expect(names(check([ok('read', null, [7], 0, 10, final)]))).toEqual(['phantom-read']);
    expect(names(check([fail('append', 7, 0, 5, key), ok('read', null, [7], 10, 20, final)]))).toEqual([
      'phantom-read',
    ]);
    const early = [
      ok('read', null, [7], 0, 5, key),
      ok('append', 7, null, 10, 20, key),
      ok('read', null, [7], 100, 110, final),
    ];
    expect(names(check(early))).toEqual(['phantom-read']);
  });

  test('is not reported for a pending or indefinite write', () => {
    expect(
      check([
        ok('append', 7, null, 0, 50, key),
        ok('read', null, [7], 10, 20, key),
        ok('read', null, [7], 60, 70, final),
      ]).valid,
    ).toBe('valid');
    expect(check([info('append', 7, 0, 5, key), ok('read', null, [7], 10, 20, final)]).valid).toBe('valid');
  });
});

describe('a duplicate', () => {
  test('is a value that appears twice after one write, even an indefinite one', () => {
    expect(
      names(
        check([
          ok('append', 7, null, 0, 5, key),
          ok('read', null, [7, 8, 7], 10, 20, final),
          ok('append', 8, null, 0, 5, key),
        ]),
      ),
    ).toEqual(['duplicated-write']);
    expect(names(check([info('append', 7, 0, 5, key), ok('read', null, [7, 7], 10, 20, final)]))).toEqual([
      'duplicated-write',
    ]);
  });

  test('is not reported if the value was written twice', () => {
    const twice = [ok('append', 7, null, 0, 5, key), ok('append', 7, null, 6, 9, key)];
    expect(check([...twice, ok('read', null, [7, 7], 10, 20, final)]).valid).toBe('valid');
  });
});

test('counts every loss and lists the first few', () => {
  const appends = Array.from({ length: 20 }, (_, i) => ok('append', i, null, i, i + 0.5, key));
  const verdict = check([...appends, ok('read', null, [], 100, 110, final)]);
  expect(verdict.details).toMatchObject({ acknowledged: 20, lost: 20 });
  expect(verdict.anomalies).toHaveLength(5);
});

test('fails exactly if a value was dropped, duplicated or invented', async () => {
  const write = fc.constantFrom('ok', 'info', 'fail');
  await fc.assert(
    fc.property(
      fc.array(write, { minLength: 1, maxLength: 12 }),
      fc.array(fc.constantFrom('keep', 'keep', 'keep', 'drop', 'double'), { minLength: 12, maxLength: 12 }),
      fc.boolean(),
      (outcomes, actions, invents) => {
        const writes = outcomes.map((outcome, i) =>
          outcome === 'ok'
            ? ok('append', i, null, i, i + 0.5, key)
            : outcome === 'info'
              ? info('append', i, i, i + 0.5, key)
              : fail('append', i, i, i + 0.5, key),
        );
        let wrong = invents;
        const read: number[] = invents ? [99] : [];
        outcomes.forEach((outcome, i) => {
          const action = actions[i];
          if (outcome === 'fail') return;
          if (action === 'keep') read.push(i);
          if (action === 'double') read.push(i, i);
          if (action === 'double' || (action === 'drop' && outcome === 'ok')) wrong = true;
        });
        expect(check([...writes, ok('read', null, read, 100, 110, final)]).valid).toBe(wrong ? 'invalid' : 'valid');
      },
    ),
    { numRuns: sampled(2000) },
  );
});

describe('with asynchronous replication', () => {
  /** A primary acknowledges one write every 10 ms and is replaced after 600 ms. Values missing from the final read are lost. */
  const run = (lost: (value: number) => boolean) => {
    const values = Array.from({ length: 60 }, (_, value) => value);
    return historyOf({
      operations: [
        ...values.map((value) => ok('append', value, null, value * 10, value * 10 + 1, key)),
        ok('append', 100, null, 700, 701, key),
        ok('read', null, [...values.filter((value) => !lost(value)), 100], 900, 901, final),
      ],
      events: [note('n1', 'leader', { term: 1 }, 0), note('n2', 'leader', { term: 2 }, 600)],
    });
  };
  const validity = (lost: (value: number) => boolean) => dataLoss({ lossWithinMs: 100 }).check(run(lost)).valid;

  test('a failover may lose only the writes within the bound', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 59 }), (value) => {
        expect(validity((written) => written === value)).toBe(value >= 49 ? 'valid' : 'invalid');
      }),
      { seed: 5 },
    );
  });

  test('nothing may be lost without a failover', () => {
    const history = run((value) => value === 59);
    expect(dataLoss({ lossWithinMs: 100 }).check({ ...history, events: [] }).valid).toBe('invalid');
  });
});
