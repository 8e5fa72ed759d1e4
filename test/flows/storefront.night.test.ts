/** Runs the first example of "Flows and users" on the application that it describes: Django, Celery, RabbitMQ and PostgreSQL. */
import { describe, expect, test } from 'vitest';
import { hasStacks, storefrontConfig, useStack } from '../applications/stacks.ts';

describe.skipIf(!hasStacks)('the storefront (needs ../shared)', { timeout: 1_800_000 }, () => {
  const { pitchpole } = useStack('storefront');

  test('passes a test of at most 45 lines without faults', async () => {
    expect(storefrontConfig.trimEnd().split('\n').length).toBeLessThanOrEqual(45);
    const { code, out, err } = await pitchpole(['run', 'store/none', '--fail-on', 'unknown']);
    expect(code, out + err).toBe(0);
  });
});
