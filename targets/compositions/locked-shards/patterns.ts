/** The `locked-shards` target. Its pattern: several shards reach only the throughput of one. */

import { unlessTooBusy } from '#checkers/availability/busy-machine';
import { crashes } from '#checkers/availability/crashes';
import { breaches } from '#checkers/lib/breaches';
import { succeeded } from '#harness/core/measure/outcomes';
import { onlyAsPlanned } from '#harness/core/model/as-planned';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { History } from '#harness/core/model/types';
import { defineFlaw, definePattern, defineTarget } from '../../catalogue/define.ts';
import type { Claim } from '../../catalogue/flaws.ts';
import { registerClient } from '../../mechanisms/partitioning/client.ts';
import { numberField } from '../../mechanisms/parts/fields.ts';
import { usual } from '../../mechanisms/parts/scenario.ts';
import { callsBetween } from '../checkers/figures.ts';
import { allAs, numbered } from '../parts/host.ts';
import { lockedShardsNode, reference } from './locked-shards.ts';

const shards = 4;
const minSpeedUp = 1.5;

/** Returns the throughput as a multiple of one shard's capacity, or undefined if the run had no generated load. */
function speedUpOf(history: History): number | undefined {
  const { load, variant, script } = history.header;
  if (load === undefined || script !== undefined) return undefined;
  const done = callsBetween(history, 0).filter((call) => succeeded(call) && (call.returnedAt ?? 0) <= load.duration);
  return (done.length * milliseconds(numberField(variant, 'requestMs', 0))) / load.duration;
}

const speedUp = breaches({
  name: 'speed-up',
  anomaly: 'no-speed-up',
  what: 'runs under full load',
  cases(history) {
    const times = speedUpOf(history);
    if (times === undefined) return [];
    const breach = `No speed-up: ${shards} shards under full load reached ${times.toFixed(2)} times the throughput of one (minimum: ${minSpeedUp}).`;
    return [
      {
        at: seconds(1),
        operations: callsBetween(history, seconds(1))
          .slice(0, 6)
          .map(({ index }) => index),
        breach: times < minSpeedUp ? breach : undefined,
      },
    ];
  },
});

const defeatsPartitioning: Claim = {
  id: 'compositions/invalid-global-lock-partitioning',
  quote: 'A global lock cancels the speed-up from sharding',
  measure({ flawed, fixed }) {
    const [global, perKey] = [flawed && speedUpOf(flawed), fixed && speedUpOf(fixed)];
    if (global === undefined || perKey === undefined || perKey < minSpeedUp) return undefined;
    return {
      measured: `${shards} shards reach ${global.toFixed(2)} times the throughput of one with a global lock, and ${perKey.toFixed(2)} times with one lock per key`,
      holds: global <= 1,
    };
  },
};

const noSpeedUp = definePattern({
  id: 'locked-shards/no-speed-up',
  title: 'Global Lock + Partitioning',
  card: {
    section: 'Mechanism Specifications, Invalid Compositions, P13 + P1',
    symptoms: 'Adding shards does not increase throughput. Requests queue while most shards are idle.',
    causes: 'Every request takes the same global lock, so only one shard works at a time.',
    detection:
      'Compare total throughput under load with the capacity of one shard, and check how much of the latency is spent waiting for the lock.',
    prevention: 'Lock individual keys or shards instead of the whole data set.',
  },
  claims: [defeatsPartitioning],
  worlds: ['sim', 'docker'],
  flaws: [
    defineFlaw({
      name: 'global-lock',
      about: 'one lock covers all keys, so only one shard works at a time',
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
  faultModel: { excludes: [] },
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
