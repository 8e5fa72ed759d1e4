import { expect, test } from 'vitest';
import { invalid } from './verdict.ts';

test('a verdict about a million elements is small, and keeps its conclusion and its last operation', () => {
  const all = Array.from({ length: 1e6 }, (_, index) => index);
  const because = `Read ${all}, without -1.`;
  const verdict = invalid('mine', [{ name: 'lost', because, operations: all, keys: all, values: [all] }], because);
  expect(JSON.stringify(verdict).length).toBeLessThan(20_000);
  expect(verdict.summary).toMatch(/^Read 0,1,.*….*, without -1\.$/);
  expect(verdict.anomalies[0]?.operations.at(-1)).toBe(999_999);
});

test('a frequent anomaly does not displace a rare one', () => {
  const names = [...Array<string>(50_000).fill('lost'), 'duplicate'];
  const { anomalies } = invalid(
    'mine',
    names.map((name) => ({ name, because: '', operations: [] })),
    '',
  );
  expect([anomalies.length, anomalies.at(-1)?.name]).toEqual([10_001, 'duplicate']);
});
