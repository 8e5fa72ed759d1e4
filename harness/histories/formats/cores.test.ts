/**
 * An independent brute force confirms that the core of each invalid shared history is minimal. Unless `PORCUPINE_RUNS` is set,
 * only every twelfth history and cores below 100 operations are tested.
 */
import { checkOperations, verifyCore } from 'pitchpole/porcupine-ts';
import { describe, expect, it } from 'vitest';
import { hasData, samples } from './testing/data-set.ts';

describe.skipIf(!hasData)('the cores are minimal (needs ../shared)', () => {
  const all = samples().filter(({ expected }) => expected === 'invalid');
  const isDeep = process.env.PORCUPINE_RUNS !== undefined;

  it.each(['etcd', 'kv', 'synthetic-crash', 'knossos'])('%s', (group) => {
    const selected = all.filter((sample) => sample.group === group);
    expect(selected.length).toBeGreaterThan(2);
    for (const [i, { file, load }] of selected.entries()) {
      if (!isDeep && i % 12 !== 0) continue;
      const { model, operations } = load();
      const result = checkOperations(model, operations);
      if (result.verdict !== 'invalid') throw new Error(`${file} is ${result.verdict}`);
      const { core, minimal } = result.counterexample;
      expect([file, minimal]).toEqual([file, true]);
      if (isDeep || core.length < 100) expect([file, verifyCore(model, operations, core)]).toEqual([file, undefined]);
    }
  });
});
