import { expect, test } from 'vitest';
import type { Completion, Json } from '../harness/core/model/types.ts';
import { drive, planOf } from './lib/drive.fixture.ts';
import { linKv } from './lin-kv.ts';

test('every cas of lin-kv expects an integer, even if the key does not exist', () => {
  const answer = ({ action }: { readonly action: string }): Completion =>
    action === 'read' ? { type: 'ok', output: null } : { type: 'fail', error: 'key-does-not-exist' };
  const driven = drive(linKv.generator(planOf()), { count: 500, answer });
  const tried = driven
    .filter(({ invocation }) => invocation.action === 'cas')
    .map(({ invocation }) => invocation.input);
  expect(tried.length).toBeGreaterThan(10);
  for (const [from] of tried as (readonly Json[])[]) expect(from).toBe(0);
  // No key ever holds 0, so those must all fail.
  const written = driven.filter(({ invocation }) => invocation.action === 'write');
  expect(written.every(({ invocation }) => (invocation.input as number) > 0)).toBe(true);
});
