/** The probes of a Kafka configuration, and the settings that decide their results. */
import type { ConfigSetting, Deployment, Probe } from '#harness/core/model/configuration';
import { seconds } from '#harness/core/model/define';
import type { Scenario } from '#harness/core/model/target';
import type { VariantSettings } from '#harness/core/model/types';
import { adviceOnTimeout, asText } from '../../parts/family.ts';
import { powerLoss, writesUnder } from '../../parts/probes.ts';
import { between } from '../../parts/scenarios.ts';
import { lastValue } from '../../parts/settings.ts';
import { adviceOnReplication, adviceOnSync } from '../advice.ts';

/** With one key, all records go to one partition, so that the clients have one leader to find. */
const appending = (scenario: Scenario, settings: VariantSettings): Scenario => ({
  ...scenario,
  workload: 'append',
  workloadOptions: { readShare: 0, keys: 1, operationsPerKey: 100_000, linearizable: false, convergeWithinMs: 60_000 },
  rate: 60,
  settle: seconds(5),
  observeEvery: seconds(1),
  settings,
});

/** @param replicas the replication factor of the test's topic */
export function guaranteesOf(
  settings: readonly ConfigSetting[],
  brokers: number,
  replicas: number,
): Deployment['guarantees'] {
  const power: Probe = {
    about: `${brokers === 1 ? 'the broker loses' : 'all brokers lose'} power`,
    scenario: appending({ ...powerLoss(), recoverWithin: seconds(90), leastSuccess: 0.005 }, { replicas }),
    advice: asText(adviceOnSync(lastValue(settings, 'log.flush.interval.messages'))),
    settings: ['log.flush.interval.messages'],
  };
  const shared = {
    'power-loss': power,
    'stale-reads': { notApplicable: 'a consumer reads a log in order, so it may lag but sees no outdated value' },
  };
  if (replicas === 1 || brokers < 3) {
    const reason = replicas === 1 ? 'the topic has one replica' : 'the controllers have no majority without a node';
    const advice = 'With three nodes and `default.replication.factor=3`, another broker takes over without a restart.';
    return {
      ...shared,
      'failover-loss': { notApplicable: reason },
      duplicates: {
        notTested: 'the test provokes retries by pausing a follower, which needs three nodes and replicas',
      },
      recovery: { ...power, advice, settings: ['default.replication.factor'] },
    };
  }
  const sessionMs = lastValue(settings, 'broker.session.timeout.ms') ?? '9000';
  // The time until the controllers have given up on a broker, even if they must first elect a leader themselves.
  const fencing = Math.ceil(Number(sessionMs) / 1000) + 8;
  const cut = between(3, 9 + fencing, 'partition', { shape: 'isolate-primary', patienceMs: 10_000 });
  const cutOff = {
    about: "the partition's leader is cut off from the other brokers but not from its clients",
    scenario: appending(writesUnder([cut], seconds(11 + fencing)), { replicas }),
  };
  const kill = between(3, 9 + fencing, 'kill', { target: 'primary', patienceMs: 10_000 });
  const pauses = [2, 6].map((from) => between(from, from + 2.5, 'pause', { target: 'n2' }));
  return {
    ...shared,
    'failover-loss': {
      ...(Number(lastValue(settings, 'min.insync.replicas') ?? 1) > 1 ? cutOff : lastInSyncFails(fencing)),
      advice: `${asText(adviceOnReplication((name) => lastValue(settings, name)))} Producers must also use \`acks=all\`. To test others, add --set acks=1.`,
      settings: ['min.insync.replicas', 'unclean.leader.election.enable', 'default.replication.factor'],
    },
    duplicates: {
      about: 'producers retry while a paused follower delays the acknowledgements',
      scenario: appending(writesUnder(pauses, seconds(11)), { replicas, retries: 12 }),
      advice:
        'The producer decides, with `enable.idempotence`. To test producers without it, add --set idempotence=false.',
    },
    recovery: {
      // Clients of a leader that is only cut off keep sending to it, so they would not show the failover.
      about: "the partition's leader is killed",
      // New producers may get no ID until long after the failover, so the load goes on until the cluster has recovered.
      scenario: appending({ ...writesUnder([kill], seconds(11 + fencing)), recoverWithin: seconds(90) }, { replicas }),
      advice: asText([adviceOnTimeout('broker.session.timeout.ms', sessionMs)]),
      settings: ['broker.session.timeout.ms'],
    },
  };
}

/** The risk of `min.insync.replicas=1`. The topic has two replicas, so that the controllers keep their majority. */
function lastInSyncFails(fencing: number): Pick<Probe, 'about' | 'scenario'> {
  const faults = [
    between(3, 6 + fencing, 'pause', { target: 'n2' }),
    between(5 + fencing, 5 + 2 * fencing, 'power', { target: 'n1' }),
  ];
  return {
    about: 'the only follower stalls until it is out of sync, and then the leader loses power',
    scenario: appending({ ...writesUnder(faults, seconds(7 + 2 * fencing)), leastSuccess: 0.005 }, { replicas: 2 }),
  };
}
