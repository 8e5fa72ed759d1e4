import { expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import { fakeGroup } from './group.fixture.ts';
import { readServingNodes } from './reading.ts';

/** n3 was cut off for 10 s, until now. It answers an audit from `answersAt` on. */
async function unansweredAfterCut(answersAt: number, silent?: string): Promise<readonly string[]> {
  const { round, aftermath } = fakeGroup();
  const { search } = round;
  await search.sleep(seconds(10));
  search.allServeReads = true;
  Object.assign(search.cluster, { simulatesPrograms: true });
  Object.assign(search.soFar(), { faults: [{ nemesis: 'partition', from: 0, until: seconds(10) }] });
  const replicas = {
    ...aftermath.replicas,
    // Only the leader n1 of this group serves reads.
    readNewest: (node: string) => aftermath.replicas.readNewest(node === silent ? 'n2' : 'n1'),
    audit: async () => (search.now() < answersAt ? ['n3'] : []),
  };
  await readServingNodes(search, replicas, []);
  return search.tally.unanswered;
}

it('does not take a node for stuck while TCP may be backing off, but does so afterwards', async () => {
  expect(await unansweredAfterCut(seconds(19))).toEqual([]);
  expect(await unansweredAfterCut(seconds(21))).toEqual(['n3']);
});

it('does not clear a silent node by a second audit that has nothing to read', async () => {
  expect(await unansweredAfterCut(0, 'n3')).toEqual(['n3']);
});
