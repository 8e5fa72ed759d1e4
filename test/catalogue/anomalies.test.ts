/** `pitchpole explain` knows each anomaly that our own tests expect. */

import { expect, test } from 'vitest';
import { guaranteeOf } from '#harness/core/test/anomalies';
import { targets } from '#targets/catalogue';
import { contracts } from '#workloads/contracts/index';
import type { Target } from '../../targets/catalogue/flaws.ts';

test('each anomaly that a flaw expects, or that a contract names as a symptom, has a guarantee', () => {
  const expected = Object.values<Target>(targets).flatMap(({ patterns }) =>
    patterns.flatMap(({ flaws = [] }) => flaws.flatMap((flaw) => flaw.expect)),
  );
  const symptoms = [...contracts.values()].flatMap(({ patterns }) =>
    patterns.flatMap((pattern) => ('symptoms' in pattern ? pattern.symptoms : [])),
  );
  expect([...new Set([...expected, ...symptoms])].filter((name) => guaranteeOf(name) === undefined)).toEqual([]);
});

test('a cycle has the same guarantee with any kind of edge, and an unknown name has none', () => {
  expect(guaranteeOf('G-single-item-realtime')).toMatch(/exactly one anti-dependency/);
  expect(guaranteeOf('constructor')).toBeUndefined();
});
