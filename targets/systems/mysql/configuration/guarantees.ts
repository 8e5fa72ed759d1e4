/** The probes of a MySQL configuration, and the settings that decide their results. */
import type { ConfigSetting, Deployment, Probe } from '#harness/core/model/configuration';
import { milliseconds, seconds } from '#harness/core/model/define';
import { asText } from '../../parts/family.ts';
import { powerLoss, readsAtIsolatedNode, writesUnder } from '../../parts/probes.ts';
import { adviceOnReplicas, adviceOnSync } from '../advice.ts';
import { detachReplicas } from './failover.ts';
import { isSemisynchronous, optionFor, semisyncEnabled } from './syntax.ts';

const semisyncTimeout = /^rpl_semi_sync_(source|master)_timeout$/;

/** The probe waits this long at most for a semisynchronous primary to give up on its replicas. */
const maxTimeoutMs = 30_000;

/** @param settings those of the primary */
export function guaranteesOf(settings: readonly ConfigSetting[], replicas: number): Deployment['guarantees'] {
  const spelled = (...variables: readonly RegExp[]) => variables.flatMap((one) => optionFor(settings, one)?.name ?? []);
  const valuesOf = (name: string): string[] => [optionFor(settings, new RegExp(`^${name}$`))?.value ?? []].flat();
  const power: Probe = {
    about: `${replicas === 0 ? 'the server loses' : 'all servers lose'} power`,
    scenario: powerLoss(),
    advice: asText(Object.values(adviceOnSync(valuesOf)).flat()),
    settings: spelled(/^innodb_flush_log_at_trx_commit$/, /^sync_binlog$/),
  };
  const shared = {
    'power-loss': power,
    duplicates: { notApplicable: 'MySQL never repeats a statement by itself' },
    recovery: {
      ...power,
      advice:
        'A replica does not take over by itself. A restart replays the redo log, of which the test has little; `innodb_redo_log_capacity` limits it.',
      settings: spelled(/^innodb_redo_log_capacity$/),
    },
  };
  if (replicas === 0) {
    return {
      ...shared,
      'failover-loss': { notApplicable: 'there is one server. Add --nodes 2 for a replica' },
      'stale-reads': { notApplicable: 'there is no replica' },
    };
  }
  const timeoutMs = isSemisynchronous(settings) ? Number(optionFor(settings, semisyncTimeout)?.value ?? 10_000) : 0;
  const ofReplicas = adviceOnReplicas(
    { name: 'rpl_semi_sync_source_enabled', value: isSemisynchronous(settings) ? 'ON' : 'OFF' },
    { name: 'rpl_semi_sync_source_timeout', value: String(timeoutMs) },
  );
  const cutSeconds = 4 + (timeoutMs <= maxTimeoutMs ? Math.ceil(timeoutMs / 1000) : 0);
  // The cut outlasts the load, so that no client writes to the old primary after it has rejoined.
  const cut = { nemesis: detachReplicas.name, first: seconds(3), lasts: seconds(cutSeconds) + milliseconds(500) };
  return {
    ...shared,
    'failover-loss': {
      about: `the primary is cut off from its replicas for ${cutSeconds} s but not from its clients, and is then given up`,
      scenario: { ...writesUnder([cut], seconds(3 + cutSeconds), seconds(5)), settings: { readsAtReplicas: true } },
      advice: asText(ofReplicas.replication),
      settings: spelled(semisyncEnabled, semisyncTimeout),
    },
    'stale-reads': {
      about: 'clients read at a replica that is cut off for 2 s',
      scenario: readsAtIsolatedNode({ mayBeStale: true }),
      advice:
        'No setting prevents this: even a semisynchronous replica applies a commit after it is acknowledged. Read at the primary if it matters.',
    },
  };
}
