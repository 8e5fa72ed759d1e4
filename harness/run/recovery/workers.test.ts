import { expect, test } from 'vitest';
import { seconds } from '../../core/model/define.ts';
import type { NodeEvent } from '../../core/model/types.ts';
import { watchWorkers } from './workers.ts';

/** How long each of two waits takes after a restart of `node`, if nothing is sent until `silentFor` has passed. */
async function waitsAfterRestart(node: string, silentFor: number): Promise<number[]> {
  let now = 0;
  const events: NodeEvent[] = [];
  const packets = () => 5 + Math.max(0, now - silentFor);
  const cluster = {
    nodes: ['api', 'worker', 'db'],
    now: () => now,
    async sleep(duration: number) {
      now += duration;
    },
    links: async () => [
      { from: 'worker', to: 'db', packets: packets(), isCaller: true },
      { from: 'db', to: 'worker', packets: packets() },
    ],
  };
  const wait = await watchWorkers({ cluster, clientNodes: ['api'], soFar: () => ({ events }), isOver: () => false });
  events.push({ at: 0, node, kind: 'killed' }, { at: 0, node, kind: 'started' });
  await wait();
  const first = now;
  await wait();
  return [first, now - first].map((time) => Math.round(time / 1e9));
}

test('a restarted worker has recovered when it sends packets again', async () => {
  expect(await waitsAfterRestart('worker', seconds(4))).toEqual([4, 0]);
});

test('a worker that stays silent is waited for only once', async () => {
  expect(await waitsAfterRestart('worker', seconds(999))).toEqual([20, 0]);
});

test('a node that others call need not send anything', async () => {
  expect(await waitsAfterRestart('db', seconds(999))).toEqual([0, 0]);
});
