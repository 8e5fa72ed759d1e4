/** The probes of a PostgreSQL configuration, and the settings that decide their results. */
import type { ConfigSetting, Deployment, Probe } from '#harness/core/model/configuration';
import { seconds } from '#harness/core/model/define';
import { asText } from '../../parts/family.ts';
import { powerLoss, readsAtIsolatedNode, writesUnder } from '../../parts/probes.ts';
import { adviceOnCommits, adviceOnStandbys, adviceOnSync } from '../advice.ts';
import { failover } from '../failover.ts';
import { isOff, synchronousStandbys, valueIn } from './syntax.ts';

/** @param settings those of the primary */
export function guaranteesOf(settings: readonly ConfigSetting[], standbys: number): Deployment['guarantees'] {
  const tornPages = isOff(settings, 'full_page_writes')
    ? ' (torn pages, the risk of `full_page_writes = off`, are not tested)'
    : '';
  const ofCommits = adviceOnCommits(
    isOff(settings, 'synchronous_commit') ? 'off' : (valueIn(settings, 'synchronous_commit') ?? 'on'),
  );
  const power: Probe = {
    about: `${standbys === 0 ? 'the server loses' : 'all servers lose'} power${tornPages}`,
    scenario: powerLoss(),
    advice: asText([
      ...adviceOnSync(['fsync', 'full_page_writes'].filter((name) => isOff(settings, name))),
      ...ofCommits.crash,
    ]),
    settings: ['fsync', 'synchronous_commit'],
  };
  const shared = {
    'power-loss': power,
    duplicates: { notApplicable: 'PostgreSQL never repeats a statement by itself' },
    recovery: {
      ...power,
      advice:
        'PostgreSQL does not fail over by itself. A restart replays the WAL since the last checkpoint, of which the test has little; `max_wal_size` and `checkpoint_timeout` limit it.',
      settings: ['max_wal_size', 'checkpoint_timeout'],
    },
  };
  if (standbys === 0) {
    return {
      ...shared,
      'failover-loss': { notApplicable: 'there is one server. Add --nodes 2 for a standby' },
      'stale-reads': { notApplicable: 'there is no standby' },
    };
  }
  const promotion = { nemesis: failover.name, options: { patienceMs: 10_000 }, first: seconds(3), lasts: seconds(3) };
  const waitsForAll =
    valueIn(settings, 'synchronous_commit') === 'remote_apply' && synchronousStandbys(settings).count >= standbys;
  const replication = ['synchronous_standby_names', 'synchronous_commit'];
  return {
    ...shared,
    'failover-loss': {
      about:
        'the primary is cut off from its standbys but not from its clients, and the most advanced standby is promoted',
      scenario: writesUnder([promotion], seconds(14), seconds(2)),
      advice: asText([
        ...adviceOnStandbys(valueIn(settings, 'synchronous_standby_names') ?? '').replication,
        ...ofCommits.replication,
      ]),
      settings: replication,
    },
    'stale-reads': isOff(settings, 'hot_standby')
      ? { notApplicable: 'with `hot_standby = off`, the standbys serve no reads' }
      : {
          about: 'clients read at a standby that is cut off for 2 s',
          scenario: readsAtIsolatedNode({ mayBeStale: !waitsForAll }),
          advice:
            'Only `synchronous_commit = remote_apply`, with every standby synchronous, prevents this. Otherwise read at the primary if it matters.',
          settings: replication,
        },
  };
}
