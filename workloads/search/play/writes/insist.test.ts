import { expect, it } from 'vitest';
import { fault, historyOf } from '#checkers/lib/history.fixture';
import { seconds } from '#harness/core/model/define';
import { Disruptions } from '../disruptions.ts';
import type { RoundState } from '../state.ts';
import { insistOnWrite } from './insist.ts';

/** A group that has had faults since its start, and serves only once its connections have been reset. */
function silentGroup(time: number): RoundState {
  const healedAt = time;
  let isReset = false;
  const writeAt = () => [Promise.resolve({ completion: { type: isReset ? 'ok' : 'info' } })];
  const search = {
    cluster: { world: 'docker', nodes: ['n1', 'n2', 'n3'] },
    generation: {
      reactsWithin: seconds(1),
      replicas: { servesWithin: seconds(4), provesOutageAfter: seconds(75), writeAt },
    },
    leaders: { among() {} },
    soFar: () => historyOf({ faults: [fault('partition', ['n1'], 0, healedAt / 1e6)] }),
    now: () => time,
    note() {},
    async sleep(duration: number) {
      time += duration;
    },
    async tryInject(nemesis: string) {
      isReset ||= nemesis === 'reset';
    },
  };
  return {
    search,
    disruptions: new Disruptions(),
    removals: [],
    load: { track() {}, stop() {} },
  } as unknown as RoundState;
}

it("does not take TCP's backoff after long faults for an outage", async () => {
  expect(await insistOnWrite(silentGroup(seconds(70)), ['n1', 'n2'])).toBeDefined();
});

it('leaves the connections alone after short faults, so that a hang on one shows', async () => {
  expect(await insistOnWrite(silentGroup(seconds(2)), ['n1', 'n2'])).toBeUndefined();
});
