/** Shards under a lock as a target, and its pattern: many shards that do the work of one. */

import { unlessTooBusy } from '../../../checkers/availability/busy-machine.ts';
import { crashes } from '../../../checkers/availability/crashes.ts';
import { breaches } from '../../../checkers/lib/breaches.ts';
import { isServed } from '../../../harness/core/measure/outages.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { defineFlaw, definePattern, defineTarget, milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { Claim } from '../../../harness/core/model/pattern.ts';
import type { History } from '../../../harness/core/model/types.ts';
import { registerClient } from '../../mechanisms/partitioning/client.ts';
import { numberField } from '../../mechanisms/parts/fields.ts';
import { usual } from '../../mechanisms/parts/scenario.ts';
import { callsBetween } from '../checkers/figures.ts';
import { allAs, numbered } from '../parts/host.ts';
import { lockedShardsNode, reference } from './locked-shards.ts';

const shards = 4;
const leastSpeedUp = 1.5;

/** How many times as much was done as one shard can do; undefined where too little was asked for to tell. */
function speedUpOf(history: History): number | undefined {
  const { load, variant, story } = history.header;
  if (load === undefined || story !== undefined) return undefined;
  const done = callsBetween(history, 0).filter((call) => isServed(call) && (call.returnedAt ?? 0) <= load.duration);
  return (done.length * milliseconds(numberField(variant, 'requestMs', 0))) / load.duration;
}

const speedUp = breaches({
  name: 'speed-up',
  anomaly: 'no-speed-up',
  what: 'runs under full load',
  cases(history) {
    const times = speedUpOf(history);
    if (times === undefined) return [];
    const breach = `${shards} shards under full load did ${times.toFixed(2)} times what one of them can do alone.`;
    return [
      {
        at: seconds(1),
        operations: callsBetween(history, seconds(1))
          .slice(0, 6)
          .map(({ index }) => index),
        breach: times < leastSpeedUp ? breach : undefined,
      },
    ];
  },
});

const defeat: Claim = {
  id: 'compositions/invalid-global-lock-partitioning',
  quote: 'Defeats partitioning',
  measure({ flawed, fixed }) {
    const [one, each] = [flawed && speedUpOf(flawed), fixed && speedUpOf(fixed)];
    if (one === undefined || each === undefined || each < leastSpeedUp) return undefined;
    return {
      measured: `${shards} shards do ${one.toFixed(2)} times the work of one under a global lock, and ${each.toFixed(2)} times under a lock for each key`,
      holds: one <= 1,
    };
  },
};

const noSpeedUp = definePattern({
  id: 'locked-shards/no-speed-up',
  title: 'Global Lock + Partitioning',
  card: { section: 'Invalid Compositions, P13 + P1', symptoms: 'Defeats partitioning', causes: 'Global vs Local' },
  claims: [defeat],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'global-lock',
      about: 'one lock for all keys: while a shard works, the others wait',
      switches: { locksByKey: false },
      expect: ['no-speed-up'],
      scenario: {
        ...usual,
        workload: 'register',
        workloadOptions: { keys: 40 },
        concurrency: 14,
        rate: 200,
        duration: seconds(4),
        faults: [],
        checkers: [crashes(), onlyAsPlanned(unlessTooBusy(speedUp, 600))],
      },
    }),
  ],
});

export const lockedShards = defineTarget({
  name: 'locked-shards',
  kind: 'mechanism',
  label: 'P13 + P1',
  worlds: ['sim', 'docker'],
  /** The last shard is a spare, as in `partitioning`. */
  roles: () => ({ m1: 'placement', r1: 'router', ...allAs('shard', numbered('s', shards + 1)) }),
  defaultNodes: shards + 3,
  clientRole: 'router',
  reference,
  node: lockedShardsNode,
  clients: { register: registerClient },
  patterns: [noSpeedUp],
});
