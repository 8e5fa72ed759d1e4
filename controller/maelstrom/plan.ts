/** Turns the settings of a Maelstrom program's run into a scenario and network options, and back into flags. */

import { okShare } from '../../checkers/availability/ok-share.ts';
import { spread } from '../../checkers/consistency/spread.ts';
import { traffic } from '../../checkers/traffic/traffic.ts';
import { every, fault, mix } from '../../harness/core/faults/fault-plan.ts';
import type { Control, FaultPlan, Scenario } from '../../harness/core/model/target.ts';
import type { JsonObject, Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { scenarioOf } from '../../harness/run/run-config.ts';
import { type NetworkOptions, networkDefaults } from '../../harness/worlds/sim/options.ts';
import { clientTimeoutOf } from '../../targets/programs/clients.ts';
import { longFlagOf, overridesOf, type SettingName, type Settings, table } from '../options/options.ts';
import { boundsOf, programRows } from './options.ts';

/** The workload option that each setting maps to, by workload. */
const workloadOptions = {
  consistency: { 'txn-list-append': 'consistency', 'txn-rw-register': 'consistency' },
  keyCount: { 'txn-list-append': 'keys', 'txn-rw-register': 'keys', 'lin-kv': 'keys', kafka: 'keys' },
  maxTxnLength: { 'txn-list-append': 'maxLength', 'txn-rw-register': 'maxLength' },
  maxWritesPerKey: {
    'txn-list-append': 'writesPerKey',
    'txn-rw-register': 'writesPerKey',
    'lin-kv': 'operationsPerKey',
    kafka: 'writesPerKey',
  },
  lowerCommits: { kafka: 'lowerCommits' },
} as const;

/**
 * With this many clients per node, one of them only reads, so that it keeps working when a fault blocks writes. Transactions
 * need two writers per node, which can conflict with each other.
 */
const clientsForReader: Readonly<Record<string, number>> = { 'lin-kv': 2, 'txn-list-append': 3, 'txn-rw-register': 3 };

/** @throws HarnessError for a setting that does not apply to this workload */
export function programScenario(settings: Settings, test: Control, workload: string, nodes: number): Scenario {
  const planned = scenarioOf(test, 'process', overridesOf(settings, nodes));
  const { nemesis, nemesisInterval } = settings;
  const faults = nemesis?.split(',').map((name) => recurring(name, nemesisInterval, workload)) ?? planned.faults;
  // Every node needs several clients. Otherwise a node could lose writes unnoticed, or see too little concurrency.
  const concurrency =
    settings.concurrency === undefined ? Math.max(planned.concurrency, 4 * nodes) : planned.concurrency;
  const hasFaults = nemesis !== undefined || settings.faultPlan !== undefined;
  const readers = hasFaults && concurrency >= nodes * (clientsForReader[workload] ?? Number.POSITIVE_INFINITY);
  return {
    ...planned,
    concurrency,
    faults,
    workloadOptions: {
      ...planned.workloadOptions,
      ...(readers ? { readOnlyClients: 1 } : {}),
      // Faults delay commits, and a late one must not make consumers process messages again.
      ...(hasFaults && workload === 'kafka' ? { lowerCommits: 'ignore' } : {}),
      ...optionsFor(settings, workload),
    },
    checkers: [...planned.checkers, ...measuresFor(settings, workload)],
  };
}

/**
 * Repeats a fault. With an interval, as in Jepsen, each fault and each pause lasts up to twice the interval. Without one,
 * short and long faults are mixed, because the program's timeouts are unknown. `partition` then targets the leader and
 * continues throughout the run.
 */
function recurring(nemesis: string, interval: Nanos | undefined, workload: string): FaultPlan {
  if (interval !== undefined) {
    const range = [interval / 10, 1.9 * interval] as const;
    return { nemesis, first: range, lasts: range, gap: range };
  }
  if (nemesis === 'partition') {
    const options = { clientTimeoutMs: clientTimeoutOf(workload) / 1e6 };
    return { at: 0.5e9, of: fault('partitions', { share: [1, 1] }, options) };
  }
  const [short, long] = [fault(nemesis, [0.3e9, 1.2e9]), fault(nemesis, [2e9, 4e9])];
  return { at: [0.5e9, 1.5e9], of: every([1e9, 4e9], mix([1, short], [1, long])) };
}

function optionsFor(settings: Settings, workload: string): JsonObject {
  const options: Record<string, string | number> = {};
  for (const [name, byWorkload] of Object.entries(workloadOptions)) {
    const value = settings[name as keyof typeof workloadOptions];
    if (value === undefined) continue;
    const option = (byWorkload as Readonly<Record<string, string>>)[workload];
    if (option === undefined) {
      throw new HarnessError({
        code: 'bad-usage',
        message: `${longFlagOf(name as SettingName)} does not apply to the workload \`${workload}\`.`,
        hint: `Remove it, or use one of these workloads: ${Object.keys(byWorkload).join(', ')}.`,
      });
    }
    options[option] = value;
  }
  return options;
}

function measuresFor({ expect, availability }: Settings, workload: string): Checker[] {
  const { messagesPerOperation, latencies = {} } = expect === undefined ? {} : boundsOf(expect);
  const spreads = ['broadcast', 'g-set'].includes(workload);
  if (!spreads && Object.keys(latencies).length > 0) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `--expect \`${expect}\` limits propagation latency, which the workload \`${workload}\` does not measure.`,
      hint: 'Latency limits apply to broadcast and g-set. msgs-per-op applies to all workloads.',
    });
  }
  return [
    traffic({ most: messagesPerOperation }),
    ...(spreads ? [spread(latencies)] : []),
    ...(availability === undefined ? [] : [okShare({ least: availability })]),
  ];
}

/** Returns undefined without `--latency`. By default, latency is low between nodes and slightly higher to services. */
export function networkFor({ latency, latencyDist }: Settings): Partial<NetworkOptions> | undefined {
  if (latency === undefined) return undefined;
  return {
    delay: { ...networkDefaults.delay, median: [latency, latency], shape: latencyDist },
    // As in Maelstrom, where each message has its own delay.
    reordering: latencyDist !== 'constant',
  };
}

/** The program-specific settings as flags, for the command that a report shows to reproduce the run. */
export function programFlags(settings: Settings): string[] {
  const names = (Object.keys(programRows) as (keyof typeof programRows)[]).filter(
    (name) => name !== 'bin' && name !== 'logStderr' && settings[name] !== table[name].fallback,
  );
  return names.flatMap((name) => {
    const value = settings[name];
    if (value === true) return [longFlagOf(name)];
    const text = name === 'latency' || name === 'nemesisInterval' ? `${Number(value) / 1e6}ms` : String(value);
    return [longFlagOf(name), shellWord(text)];
  });
}
