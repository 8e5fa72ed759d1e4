import { expect, test, vi } from 'vitest';
import { createRecordMask, memoizedText } from './records.ts';
import { createSecrets } from './secrets.ts';

test('a page that later steps carry along is masked once, and not taken for another of its length', () => {
  const compute = vi.fn((text) => text.at(-1));
  const pages = ['a', 'b', 'a', 'b'].map((end) => 'x'.repeat(50_000) + end);

  expect(pages.map(memoizedText(compute))).toEqual(['a', 'b', 'a', 'b']);
  expect(compute).toHaveBeenCalledTimes(2);
});

test("masks a secret in the steps of a failure, which show the nodes' states", () => {
  const secrets = createSecrets();
  secrets.learn('Heron-42pass', 'API_TOKEN');
  const anomaly = { reproduction: ['n1: {"note":"Heron-42pass"}'], excerpt: { rows: [{ text: 'Heron-42pass' }] } };
  expect(JSON.stringify(createRecordMask(secrets).apply({ verdicts: [{ anomalies: [anomaly] }] }))).not.toContain(
    'Heron',
  );
});
