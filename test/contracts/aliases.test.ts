/** The hook `compact` of `keyValue` is tested like `rebuild` of `index`. */
import { expect, it } from 'vitest';
import { type ContractCall, keyValue } from '../../api/index.ts';
import { adapter } from '../../bench/contracts/adapters/index.ts';
import { serve } from '../../bench/contracts/serve.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import type { FailurePattern } from '../../targets/catalogue/flaws.ts';
import { type Test, testsOf } from '../../targets/catalogue/tests.ts';
import { index as reference } from '../../targets/mechanisms/index/patterns.ts';
import { callsOf } from '../../workloads/contracts/parts/hooks.ts';

/** Runs the scenario of the hook on a store in memory. */
function run(compact: (rows: Map<string, number>) => unknown) {
  const rows = new Map<string, number>();
  const withRoundTrip = ({ post }: ContractCall<unknown>) => post('/', { action: 'read', key: 'k0', input: null });
  const store = keyValue({
    survives: 'nothing',
    client: {
      write: (call) => withRoundTrip(call).then(() => rows.set(call.key, call.input)),
      read: (call) => withRoundTrip(call).then(() => rows.get(call.key)),
    },
    hooks: { compact: async () => compact(rows) },
  });
  const target = serve(reference, adapter, { implements: store });
  const pattern = target.patterns[0] as FailurePattern;
  const test = testsOf(pattern).find(({ name }) => name === 'rebuilt-during-writes') as Test;
  const config = runConfigOf({ target, pattern, test }, 'sim', {});
  return runOnce({ ...config, settings: reference.reference, seed: 1, registries: combine([target]) });
}

it('calls `compact` by that name, and fails if it loses rows', async () => {
  const { valid, history, verdicts } = await run(() => {});
  expect(verdicts.map(({ summary }) => summary).join()).toContain('all keys were read');
  expect([valid, callsOf(history, 'compact').length]).toEqual(['valid', 5]);
  expect((await run((rows) => rows.clear())).valid).toBe('invalid');
});

it('refuses a hook that only returns a function', async () => {
  await expect(run((rows) => () => rows.clear())).rejects.toThrow('`compact` returned a function');
});
