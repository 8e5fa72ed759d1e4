import { expect, test } from 'vitest';
import { seconds } from '#harness/core/model/define';
import * as registry from '#targets/catalogue/notebook.fixture';
import { testsOf } from '#targets/catalogue/tests';
import { createPool } from './pool.ts';

test('closing a pool without workers stops its task in the middle of a run', async () => {
  const pool = createPool({ workers: 0, registryUrl: '', registry });
  const { name: target, patterns } = registry.notebook;
  const [names] = patterns.flatMap((pattern) =>
    testsOf(pattern).map(({ name }) => ({ target, pattern: pattern.id, test: name })),
  );
  expect.assert(names !== undefined);
  const running = pool.run({
    kind: 'batch',
    ...names,
    runs: [{ seed: 1 }, { seed: 2 }],
    overrides: { duration: seconds(86_400) },
  });
  setImmediate(() => pool.close());
  await expect(running).rejects.toThrow('the pool is closed');
});
