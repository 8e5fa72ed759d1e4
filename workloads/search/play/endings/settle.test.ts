import { describe, expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import { unsettledIn } from '../../unsettled.ts';
import { type FakeGroup, fakeGroup } from '../group.fixture.ts';
import { awaitFollowers, awaitStableLeader } from './settle.ts';

/** The anomalies after the wait, which gives up if there is one. */
async function anomaliesAfter({ round: { search } }: FakeGroup, wait: Promise<void>, noise = 0): Promise<string[]> {
  await wait.catch((error: Error) => expect(error.message).toContain('did not settle'));
  return unsettledIn(search.soFar(), () => noise).map(({ because }) => because);
}

describe('changes of leader after the heal', () => {
  /** The leader changes each second until `until`. */
  function changing(until: Nanos, failsWrites: boolean): FakeGroup {
    const group = fakeGroup();
    const { leaders, now, generation } = group.round.search;
    const count = (): number => 1 + Math.floor(Math.min(now(), until) / seconds(1));
    leaders.changesSince = () => Array.from({ length: count() }, (_, index) => seconds(index));
    if (failsWrites) Object.assign(generation.replicas as object, { writeAt: () => [] });
    return group;
  }
  const after = (group: FakeGroup, noise = 0) => anomaliesAfter(group, awaitStableLeader(group.round, -1), noise);

  it('fail if they go on making writes fail', async () => {
    expect(await after(changing(seconds(999), true))).toEqual([
      expect.stringMatching(
        /^Unavailable: .* the leader changed \d+ times, and \d+ of \d+ writes got no acknowledgement/,
      ),
    ]);
  });

  it('may go on if writes succeed, as when a server rebalances its leaders', async () => {
    expect(await after(changing(seconds(999), false))).toEqual([]);
  });

  it('may make writes fail for a while', async () => {
    expect(await after(changing(seconds(50), true))).toEqual([]);
  });

  it('prove nothing on a host that stalled for long', async () => {
    expect(await after(changing(seconds(999), true), seconds(20))).toEqual([]);
  });
});

describe('an idle follower', () => {
  const lagging = (until: Nanos): FakeGroup =>
    fakeGroup({ progressOf: (node, now) => (node === 'n3' && now < until ? 5 : 9) });

  it('must catch up', async () => {
    const group = lagging(seconds(999));
    expect(await anomaliesAfter(group, awaitFollowers(group.round))).toEqual([
      expect.stringContaining('n3 stayed at 5, although the leader n1 was at 9'),
    ]);
  });

  it('may take until the limit', async () => {
    const group = lagging(seconds(55));
    expect(await anomaliesAfter(group, awaitFollowers(group.round))).toEqual([]);
    expect(group.round.search.tally.of('audits', 'progress')).toBe(1);
  });

  it('need not if it is no member', async () => {
    const group = lagging(seconds(999));
    group.round.removals.push({ node: 'n3', isCertain: false });
    expect(await anomaliesAfter(group, awaitFollowers(group.round))).toEqual([]);
  });
});
