/** The settings that govern what MySQL and MariaDB lose. */
import type { Remedy } from '#harness/databases/family';
import { priceOfReplica, priceOfSync, remedyIf } from '../parts/family.ts';

type Setting = NonNullable<Remedy['setting']>;

/** @param valuesOf those of a variable on each server */
export function adviceOnSync(
  valuesOf: (name: string) => readonly string[],
): Record<'crash' | 'power' | 'binaryLog', Remedy[]> {
  const ifAny = (name: string, isUnsafe: (value: string) => boolean, remedy = 'Set it to `1`.'): Remedy[] =>
    valuesOf(name)
      .filter(isUnsafe)
      .slice(0, 1)
      .map((value) => ({ setting: { name, value }, remedy, price: priceOfSync }));
  const ifEngine = (names: RegExp): Remedy[] =>
    ifAny('default_storage_engine', (value) => names.test(value), 'Set it to `InnoDB`, and convert the tables.');
  const flushing = 'innodb_flush_log_at_trx_commit';
  return {
    crash: [...ifAny(flushing, (value) => value === '0'), ...ifEngine(/^memory$/i)],
    power: [...ifAny(flushing, (value) => value === '2'), ...ifEngine(/^(myisam|aria)$/i)],
    binaryLog: ifAny(
      'sync_binlog',
      (value) => value !== '1',
      'Set it to `1`, or the log that replicas read may lack commits.',
    ),
  };
}

/** It gets the two variables of the source's side of semi-synchronous replication. */
export function adviceOnReplicas(enabled: Setting, timeout: Setting): Record<'replication' | 'follower', Remedy[]> {
  const isOn = enabled.value === 'ON';
  const remedy: Remedy = isOn
    ? {
        setting: timeout,
        remedy: 'After this many milliseconds without a replica, the primary commits alone. Raise it to hours.',
      }
    : {
        setting: enabled,
        remedy: `Turn semi-synchronous replication on, also at the replicas, and raise \`${timeout.name}\` to hours.`,
      };
  return {
    replication: [{ ...remedy, price: `${priceOfReplica} Without one, writes stop.` }],
    follower: remedyIf(isOn, {
      setting: timeout,
      remedy: 'Commits wait this many milliseconds for a replica. Add one to spare.',
    }),
  };
}
