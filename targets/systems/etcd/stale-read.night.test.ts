/** Runs the `etcd` target end to end in containers. */
import { describe, expect, test } from 'vitest';
import { run } from '../../../test/testing/on-containers.ts';

describe('with one follower isolated', () => {
  test('serializable reads fail with a stale read', async () => {
    const { valid, anomalies } = await run('etcd/stale-read', 'serializable-reads', 'flawed', 1);
    expect(valid).toBe('invalid');
    expect(anomalies).toContain('stale-read');
  });

  test('linearizable reads pass', async () => {
    const { valid, anomalies, doubts } = await run('etcd/stale-read', 'serializable-reads', 'fixed', 1);
    expect({ valid, anomalies, doubts }).toEqual({ valid: 'valid', anomalies: [], doubts: [] });
  });
});
