/**
 * What the settings of a program's run come to: the scenario, the network, and the same again as flags.
 */

import { okShare } from '../../checkers/availability/ok-share.ts';
import { spread } from '../../checkers/consistency/spread.ts';
import { traffic } from '../../checkers/traffic/traffic.ts';
import { every, fault, mix } from '../../harness/core/faults/fault-plan.ts';
import type { FaultPlan, Flaw, Scenario } from '../../harness/core/model/target.ts';
import type { JsonObject, Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { scenarioOf } from '../../harness/run/run-config.ts';
import { type NetworkOptions, networkDefaults } from '../../harness/sim/options.ts';
import { longFlagOf, overridesOf, type SettingName, type Settings, table } from '../options/options.ts';
import { boundsOf, programRows } from './options.ts';

/** Which options of which workload a setting stands for. */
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
} as const;

/** @throws HarnessError for a setting that says nothing of this workload. */
export function programScenario(settings: Settings, flaw: Flaw, workload: string, nodes: number): Scenario {
  const planned = scenarioOf(flaw, 'process', overridesOf(settings, nodes));
  const { nemesis, nemesisInterval } = settings;
  const faults =
    nemesis === undefined ? planned.faults : nemesis.split(',').map((name) => again(name, nemesisInterval));
  return {
    ...planned,
    // A node that no client speaks to could forget all that it is told, and one that few speak to has little to get wrong.
    concurrency: settings.concurrency === undefined ? Math.max(planned.concurrency, 4 * nodes) : planned.concurrency,
    faults: faults ?? planned.faults,
    workloadOptions: { ...planned.workloadOptions, ...optionsFor(settings, workload) },
    checkers: [...planned.checkers, ...measuresFor(settings, workload)],
  };
}

/**
 * One fault after the other. With an interval as Jepsen's nemesis: each lasts twice as long at most, and so does each pause.
 * Without one there are short ones and long ones, since nobody knows how soon a program notices; and `partition` is aimed at
 * whoever leads, and goes on through the whole run.
 */
function again(nemesis: string, interval: Nanos | undefined): FaultPlan {
  if (interval !== undefined) {
    const range = [interval / 10, 1.9 * interval] as const;
    return { nemesis, first: range, lasts: range, gap: range };
  }
  if (nemesis === 'partition') return { at: 0.5e9, of: fault('partitions', { share: [1, 1] }) };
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
        message: `${longFlagOf(name as SettingName)} says nothing of \`${workload}\`.`,
        hint: `Leave it out; it is for --workload ${Object.keys(byWorkload).join(', ')}.`,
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
      message: `--expect \`${expect}\` asks how long values take to be everywhere, which \`${workload}\` does not show.`,
      hint: 'It is for --workload broadcast and g-set; msgs-per-op is for all.',
    });
  }
  return [
    traffic({ most: messagesPerOperation }),
    ...(spreads ? [spread(latencies)] : []),
    ...(availability === undefined ? [] : [okShare({ least: availability })]),
  ];
}

/** Undefined where nothing was said: then nodes are near each other, and services take a little longer. */
export function networkFor({ latency, latencyDist }: Settings): Partial<NetworkOptions> | undefined {
  if (latency === undefined) return undefined;
  return {
    delay: { ...networkDefaults.delay, median: [latency, latency], shape: latencyDist },
    // As in Maelstrom, where each message has its own delay.
    reordering: latencyDist !== 'constant',
  };
}

/** Settings that only programs have, as a person types them: for the command that a report offers. */
export function programFlags(settings: Settings): string[] {
  const names = (Object.keys(programRows) as (keyof typeof programRows)[]).filter(
    (name) => name !== 'bin' && name !== 'logStderr' && settings[name] !== table[name].fallback,
  );
  return names.flatMap((name) => {
    const value = settings[name];
    const text = name === 'latency' || name === 'nemesisInterval' ? `${Number(value) / 1e6}ms` : String(value);
    return [longFlagOf(name), shellWord(text)];
  });
}
