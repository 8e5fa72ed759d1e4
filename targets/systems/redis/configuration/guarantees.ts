/** The probes of a Redis configuration, and the settings that decide their results. */
import type { ConfigSetting, Deployment, Probe } from '#harness/core/model/configuration';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { JsonObject } from '#harness/core/model/types';
import { adviceOnTimeout, asText } from '../../parts/family.ts';
import { powerLoss, readsAtIsolatedNode, writesUnder } from '../../parts/probes.ts';
import { adviceOnLog, adviceOnReplication, adviceOnSync } from '../advice.ts';
import type { Kind } from '../server.ts';
import { isOn, valueIn, wordsOf } from './syntax.ts';

/** A failover that takes longer would make each probe last for minutes. */
const maxTimeoutMs = 60_000;

export function guaranteesOf(kind: Kind, settings: readonly ConfigSetting[]): Deployment['guarantees'] {
  const rewrites = isOn(settings, 'no-appendfsync-on-rewrite')
    ? ' (a rewrite, during which `no-appendfsync-on-rewrite` stops syncing, is not tested)'
    : '';
  const power: Probe = {
    about: `${kind === 'server' ? 'the server loses' : 'all servers lose'} power${rewrites}`,
    // Replicas must have discarded their own data for the primary's before it is read.
    scenario: powerLoss(seconds(kind === 'server' ? 1 : 8)),
    advice: asText([
      ...adviceOnLog(isOn(settings, 'appendonly')),
      ...adviceOnSync(valueIn(settings, 'appendfsync')?.toLowerCase() ?? 'everysec'),
    ]),
    settings: ['appendonly', 'appendfsync', ...(isOn(settings, 'appendonly') ? [] : ['save'])],
  };
  const shared = { 'power-loss': power, duplicates: { notApplicable: 'Redis never repeats a command by itself' } };
  if (kind === 'server') {
    const advice =
      'A restart takes as long as loading the data, of which the test has little. A replica with Sentinel can take over.';
    return {
      ...shared,
      'failover-loss': { notApplicable: 'there is one server. Add --nodes 3 for replicas with Sentinel' },
      'stale-reads': { notApplicable: 'there is no replica' },
      recovery: { ...power, advice, settings: [] },
    };
  }
  return {
    ...shared,
    ...failoverProbes(kind, settings),
    'stale-reads':
      kind === 'cluster'
        ? { notTested: 'a cluster sends reads to the primaries, unless a client uses READONLY' }
        : {
            about: 'clients read at a replica that is cut off for 2 s',
            scenario: readsAtIsolatedNode({ mayBeStale: true }),
            advice: 'Replication is asynchronous, so no setting prevents this. Read at the primary if it matters.',
            settings: ['replica-serve-stale-data'],
          },
  };
}

function failoverProbes(kind: Kind, settings: readonly ConfigSetting[]) {
  const name = kind === 'cluster' ? 'cluster-node-timeout' : 'sentinel down-after-milliseconds';
  const written = wordsOf(settings.findLast((setting) => setting.name === name)?.value ?? '').at(-1);
  const timeoutMs = Number(written ?? (kind === 'cluster' ? 15_000 : 30_000));
  if (!(timeoutMs <= maxTimeoutMs)) {
    const tooLong = { notTested: `\`${name}\` is above ${maxTimeoutMs / 1000} s` };
    return { 'failover-loss': tooLong, recovery: tooLong };
  }
  // Detection, the election, and time for clients to succeed at the new primary.
  const lasts = milliseconds(1.5 * timeoutMs) + seconds(8);
  const failing = (nemesis: string, options: JsonObject) => {
    const fault = { nemesis, options: { ...options, patienceMs: 10_000 }, first: seconds(3), lasts };
    // Sentinels look for a former primary every 10 s. Until then it still has the writes that it will discard.
    return writesUnder([fault], lasts + seconds(7), seconds(kind === 'cluster' ? 8 : 20));
  };
  return {
    'failover-loss': {
      about: 'a primary is cut off from the other servers but not from its clients',
      scenario: failing('partition', { shape: 'isolate-primary' }),
      advice: asText(adviceOnReplication((one) => valueIn(settings, one), '--set waitsForReplicas=true')),
      settings: ['min-replicas-to-write', 'min-replicas-max-lag', name],
    },
    recovery: {
      about: 'a primary is killed',
      scenario: failing('kill', { target: 'primary' }),
      advice: asText([adviceOnTimeout(name, String(timeoutMs))]),
      settings: [name],
    },
  };
}
