import { expect, test } from 'vitest';
import { countingTraffic } from './traffic.ts';

async function affectedWhileKilling(killed: readonly string[], nodesKeepCounts: boolean) {
  const done = { took: true, how: 'done' };
  const inject = countingTraffic(
    { nodes: ['a', 'b', 'c'], links: async () => [], inject: async () => ({ evidence: done, heal: async () => done }) },
    { nodesKeepCounts },
  );
  const cut = await inject({ kind: 'cut', grudge: new Map([['a', ['b']]]) });
  await inject({ kind: 'kill', nodes: killed });
  return (await cut.heal()).affected;
}

test('a link is not called idle if its count was lost with both of its ends', async () => {
  expect(await affectedWhileKilling(['a', 'b'], true)).toBeUndefined();
  expect(await affectedWhileKilling(['a', 'c'], true)).toBe(0);
  expect(await affectedWhileKilling(['a', 'b'], false)).toBe(0);
});
