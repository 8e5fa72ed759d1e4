import { expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import { noRecoveryNote } from '#harness/core/model/types';
import { fakeGroup } from './group.fixture.ts';
import { readServingNodes } from './reading.ts';

/** n3 was cut off for 10 s, until now. It answers an audit from `answersAt` on. */
async function stuckAfterCut(answersAt: number, silent?: string): Promise<readonly string[]> {
  const { round, aftermath } = fakeGroup();
  const { search } = round;
  await search.sleep(seconds(10));
  search.allServeReads = true;
  search.tryInject = async () => undefined;
  Object.assign(search.cluster, { simulatesPrograms: true });
  Object.assign(search.soFar(), { faults: [{ nemesis: 'partition', from: 0, until: seconds(10) }] });
  const replicas = {
    ...aftermath.replicas,
    // Only the leader n1 of this group serves reads.
    readNewest: (node: string) => aftermath.replicas.readNewest(node === silent ? 'n2' : 'n1'),
    audit: async () => (search.now() < answersAt ? ['n3'] : []),
  };
  await readServingNodes(search, replicas, []);
  return search.soFar().events.flatMap(({ name, data }) => (name === noRecoveryNote ? Object(data).nodes : []));
}

it('a node is stuck if it passes no audit within `recoverWithin` after the backoff of TCP', async () => {
  expect(await stuckAfterCut(seconds(79))).toEqual([]);
  expect(await stuckAfterCut(seconds(95))).toEqual(['n3']);
});

it('does not clear a silent node by a second audit that has nothing to read', async () => {
  expect(await stuckAfterCut(0, 'n3')).toEqual(['n3']);
});
