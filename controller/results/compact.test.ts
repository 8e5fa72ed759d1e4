import { expect, it, vi } from 'vitest';
import type { RunStore } from '../../harness/histories/store.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { createCompactStore } from './compact.ts';

it.each([
  ['consensus', 'run.jsonl.omitted'],
  ['shop', 'run.jsonl.gz'],
])('stores a passing history of %s as %s, if only shop is a service', (target, name) => {
  const saveFile = vi.fn();
  const compact = createCompactStore({ saveFile } as unknown as RunStore, '1', ['shop']);
  compact.store.saveHistory('run.jsonl', ['{}']);
  const tests = [{ shown: { file: 'run.jsonl', hash: 'abc' } }];
  compact.write({ target, outcome: 'PASS', tests } as unknown as Finding);
  expect(saveFile.mock.calls.map(([file]) => file)).toEqual([name]);
});
