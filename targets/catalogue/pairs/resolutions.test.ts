import { expect, test } from 'vitest';
import { historyOf, info, ok } from '#checkers/lib/history.fixture';
import { suite } from '#controller/suite/suite.fixture';
import { recoveredAt } from '#harness/core/measure/series';
import { milliseconds } from '#harness/core/model/define';
import type { FailurePattern, Flaw } from '../flaws.ts';
import * as registered from '../notebook.fixture.ts';
import { notebook, patternOf, patterns } from '../notebook.fixture.ts';

/** In the buggy variant, the signal fires just after the first power cut. */
const flaw: Flaw = {
  ...(patterns[0].flaws[0] as Flaw),
  signal: {
    name: 'dark',
    quote: 'the lights are out',
    fires: ({ header, faults: [first] }) =>
      header.label === 'fixed' || first === undefined
        ? undefined
        : { at: first.from + milliseconds(100), because: 'it is dark' },
  },
};

const pattern: FailurePattern = {
  ...patternOf('documented', flaw),
  resolution: { quote: 'Turn on the light', about: 'all faults are healed', act: 'heal' },
  claims: [
    { id: 'a', quote: 'acknowledged is kept', measure: () => ({ measured: 'it is not', holds: false }) },
    { id: 'b', quote: 'undecidable', measure: () => undefined },
    {
      id: 'c',
      quote: 'both are there',
      measure: ({ flawed, fixed }) => ({ measured: `${flawed?.header.label} ${fixed?.header.label}`, holds: true }),
    },
  ],
};

const registry = { ...registered, targets: { notebook: { ...notebook, patterns: [pattern] } } };

test('the resolution is applied when the signal fires, and its effect and the claims are measured', async () => {
  const { findings } = await suite([pattern], { registry });
  const { buggy, claims, outcome } = findings[0]?.tests[0] ?? {};
  const { resolved, shown } = buggy ?? {};
  expect(outcome).toBe('PASS');
  const at = shown?.signal?.at ?? 0;
  expect(resolved?.at).toBe(at);
  expect(resolved?.run.history?.header.schedule.length).toBeGreaterThan(0);
  for (const fault of resolved?.run.history?.header.schedule ?? []) {
    expect(fault.at + fault.lasts).toBeLessThanOrEqual(at);
  }
  expect(shown?.history?.header.schedule.length).toBeGreaterThan(1);
  expect(resolved?.took).toBeLessThan(resolved?.without ?? Number.POSITIVE_INFINITY);
  expect(claims).toEqual([
    { id: 'a', quote: 'acknowledged is kept', status: 'refuted', measured: 'it is not' },
    { id: 'b', quote: 'undecidable', status: 'unknown' },
    { id: 'c', quote: 'both are there', status: 'confirmed', measured: 'buggy fixed' },
  ]);
});

test('a resolution that is meant for other flaws is not applied', async () => {
  const other: FailurePattern = {
    ...pattern,
    resolution: { quote: 'Knock', about: 'no', act: 'heal', flaws: ['another'] },
  };
  const targets = { notebook: { ...notebook, patterns: [other] } };
  const { findings } = await suite([other], { registry: { ...registered, targets } });
  const { outcome, buggy } = findings[0]?.tests[0] ?? {};
  const { resolved, shown } = buggy ?? {};
  expect(outcome).toBe('PASS');
  expect(shown?.signal).toBeDefined();
  expect(resolved).toBeUndefined();
});

test('recovery starts when most calls of every second succeed', () => {
  const calls = (from: number, to: number, make: typeof ok | typeof info) =>
    Array.from({ length: (to - from) / 10 }, (_, index) => from + 10 * index).map((at) =>
      make === ok ? ok('read', null, 1, at, at + 5) : info('read', null, at, at + 5),
    );
  const operations = [...calls(0, 1000, info), ...calls(1000, 3000, ok)];
  expect(recoveredAt(historyOf({ operations }), milliseconds(500))).toBeGreaterThan(milliseconds(800));
  expect(recoveredAt(historyOf({ operations }), milliseconds(500))).toBeLessThanOrEqual(milliseconds(1000));
  expect(recoveredAt(historyOf({ operations: [...operations, ...calls(3000, 3200, info)] }), 0)).toBeUndefined();
});
