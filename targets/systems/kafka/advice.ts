/** The settings that govern what Kafka loses. */
import type { Remedy } from '#harness/databases/family';
import { priceOfSync, remedyIf } from '../parts/family.ts';

/** @param value that of `log.flush.interval.messages` */
export const adviceOnSync = (value: string | undefined): Remedy[] =>
  remedyIf(value !== '1', {
    setting: {
      name: 'log.flush.interval.messages',
      value: value && Number.isSafeInteger(Number(value)) ? value : 'unlimited',
    },
    remedy: 'Kafka relies on replicas that do not lose power together. If yours may, set it to `1`.',
    price: priceOfSync,
  });

export const adviceOnReplication = (settingOf: (name: string) => string | undefined): Remedy[] => [
  ...remedyIf((settingOf('min.insync.replicas') ?? '1') === '1', {
    setting: { name: 'min.insync.replicas', value: '1' },
    remedy: 'Set it to `2`, or a leader may acknowledge what only it has.',
    price: 'Writes then stop while fewer than two replicas are in sync.',
  }),
  ...remedyIf(settingOf('unclean.leader.election.enable') === 'true', {
    setting: { name: 'unclean.leader.election.enable', value: 'true' },
    remedy: 'Set it to `false`.',
    price: 'A partition then waits until a replica that was in sync is back.',
  }),
];
