/** The settings that govern what PostgreSQL loses. */
import type { Remedy } from '#harness/databases/family';
import { priceOfReplica, priceOfSync, remedyIf } from '../parts/family.ts';

/** @param names the settings that are off */
export const adviceOnSync = (names: readonly string[]): Remedy[] =>
  names.map((name) => ({ setting: { name, value: 'off' }, remedy: 'Set it to `on`.', price: priceOfSync }));

/** @param isOfClient whether the application has chosen this value of `synchronous_commit` */
export function adviceOnCommits(level: string, isOfClient = false): Record<'crash' | 'replication', Remedy[]> {
  const remedy: Remedy = isOfClient
    ? { remedy: 'Commit with `synchronous_commit=on`.' }
    : { setting: { name: 'synchronous_commit', value: level }, remedy: 'Set it to `on`.' };
  return {
    crash: remedyIf(level === 'off', { ...remedy, price: priceOfSync }),
    replication: remedyIf(['off', 'local'].includes(level), { ...remedy, price: priceOfReplica }),
  };
}

/** @param value that of `synchronous_standby_names` */
export function adviceOnStandbys(value: string): Record<'replication' | 'follower', Remedy[]> {
  const setting = { name: 'synchronous_standby_names', value, spellings: ['num_synchronous_replicas'] };
  return {
    replication: remedyIf(value === '', {
      setting,
      remedy: 'Set it to `ANY 1 (*)`.',
      price: `${priceOfReplica} Without one, writes stop.`,
    }),
    follower: remedyIf(value !== '', {
      setting,
      remedy: 'Commits wait for this standby. Have one to spare, with `ANY 1 (*)`.',
    }),
  };
}
