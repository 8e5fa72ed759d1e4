/** etcd as a user gets it: the whole target, through the suite. */
import { describe, expect, test } from 'vitest';
import { run } from '../../../test/testing/on-containers.ts';

describe('with one follower isolated', () => {
  test('serializable reads are convicted of stale reads', async () => {
    const { valid, anomalies } = await run('etcd/stale-read', 'serializable-reads', 'flawed', 1);
    expect(valid).toBe('invalid');
    expect(anomalies).toContain('stale-read');
  });

  test('linearizable reads are acquitted', async () => {
    const { valid, anomalies, doubts } = await run('etcd/stale-read', 'serializable-reads', 'fixed', 1);
    expect({ valid, anomalies, doubts }).toEqual({ valid: 'valid', anomalies: [], doubts: [] });
  });
});
