/**
 * The one table of all settings. Flag, environment variable, key of `pitchpole.config.ts`, default and help come from
 * the same row, so none of them can drift.
 *
 * Flag over environment over config file over default; `--show-config` says where each value came from.
 */

import { Option } from 'commander';
import type { FaultPlan } from '../../harness/core/model/target.ts';
import type { WorldKind } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import { programRows } from '../maelstrom/options.ts';
import { nightRows } from './ci-options.ts';
import { faultPlanText, readFaultPlan } from './fault-plan.ts';
import { type Row, row } from './row.ts';
import * as read from './values.ts';

const reporterNames = ['list', 'line', 'json', 'junit', 'html', 'github'] as const;
export type ReporterName = (typeof reporterNames)[number];

export const table = {
  world: row({
    flags: '-w, --world <world>',
    about: 'where to run: sim (simulator), docker (containers) or process (a program of your own, see --bin)',
    read: read.choice('sim', 'docker', 'process'),
    fallback: 'sim' as WorldKind,
  }),
  grep: row({
    flags: '-g, --grep <regexp>',
    about: 'only patterns whose id or title matches',
    read: read.pattern,
    fallback: undefined as string | undefined,
    fallbackText: 'all',
  }),
  seed: row({
    flags: '--seed <seed>',
    about: 'base seed; run i uses seed + i',
    read: read.seed,
    fallback: undefined as number | undefined,
    fallbackText: 'drawn at random and printed first',
  }),
  seeds: row({
    flags: '--seeds <count>',
    also: { flags: '--test-count <count>' },
    about: 'seeds on which each fixed variant is tried',
    read: read.wholeNumber(1, 1_000_000),
    fallback: undefined as number | undefined,
    fallbackText: '8 in sim, 1 in docker',
  }),
  duration: row({
    flags: '--duration <time>',
    also: { flags: '--time-limit <seconds>', read: read.secondsOrDuration },
    about: "length of the load, instead of the scenario's",
    read: read.duration,
    fallback: undefined as number | undefined,
    fallbackText: 'as the pattern says',
  }),
  rate: row({
    flags: '--rate <number>',
    about: "operations per second over all clients, instead of the scenario's",
    read: read.positiveNumber,
    fallback: undefined as number | undefined,
    fallbackText: 'as the pattern says',
  }),
  concurrency: row({
    flags: '--concurrency <count>',
    about: "clients at work at once, instead of the scenario's; 2n is two for each node",
    read: read.clientCount,
    fallback: undefined as read.ClientCount | undefined,
    fallbackText: 'as the pattern says',
  }),
  nodes: row({
    flags: '--nodes <count>',
    also: { flags: '--node-count <count>' },
    about: "size of the cluster, instead of the target's",
    read: read.wholeNumber(1, 99),
    fallback: undefined as number | undefined,
    fallbackText: 'as the target says',
  }),
  workload: row({
    flags: '--workload <name>',
    about: "what the clients do, instead of the scenario's",
    read: read.word,
    fallback: undefined as string | undefined,
    fallbackText: 'as the pattern says',
  }),
  nemesis: row<string | undefined>({
    flags: '--nemesis <name>',
    about: "what goes wrong, instead of the scenario's faults",
    read: read.word,
    fallback: undefined,
    fallbackText: 'as the pattern says',
  }),
  faultPlan: row<readonly FaultPlan[] | undefined>({
    flags: '--fault-plan <plan>',
    former: 'weather',
    about:
      "calm, breeze, gale, hurricane, a JSON file or JSON: what goes wrong and when, instead of the scenario's faults",
    read: readFaultPlan,
    fallback: undefined,
    fallbackText: 'as the pattern says',
    data: true,
  }),
  guided: row({
    flags: '--guided',
    former: 'breed',
    about: 'simulator: coverage-guided: where a run did something new, vary its faults',
    read: read.yesOrNo,
    fallback: false,
  }),
  stopEarly: row({
    flags: '--stop-early',
    about: 'end a run as soon as its history is convicted, while it goes on',
    read: read.yesOrNo,
    fallback: false,
  }),
  ...programRows,
  ...nightRows,
  variant: row({
    flags: '--variant <variant>',
    about: 'flawed, fixed or both variants',
    read: read.choice('flawed', 'fixed', 'both'),
    fallback: 'both' as 'flawed' | 'fixed' | 'both',
  }),
  workers: row({
    flags: '-j, --workers <count>',
    about: 'worker threads of the simulator; 0 for none. With 1, one cluster of containers at a time',
    read: read.wholeNumber(0, 256),
    fallback: undefined as number | undefined,
    fallbackText: 'one a core',
  }),
  bail: row({
    flags: '-x, --bail',
    about: 'stop at the first pattern that is not as expected',
    read: read.yesOrNo,
    fallback: false,
  }),
  reporter: row({
    flags: '--reporter <name>',
    about: `${reporterNames.join(', ')}; may be repeated`,
    read: read.choice(...reporterNames),
    fallback: undefined as ReporterName | undefined,
    fallbackText: 'list, html, and github where its Actions run',
    many: true,
  }),
  out: row({
    flags: '--out <folder>',
    about: 'where results go',
    read: read.word,
    fallback: '.pitchpole/runs',
  }),
  json: row({
    flags: '--json',
    about: 'print one JSON document and nothing else',
    read: read.yesOrNo,
    fallback: false,
  }),
  failOn: row({
    flags: '--fail-on <status>',
    about: '`unknown`: exit with 2 where anything was unknown, and not only where nothing could be judged',
    read: read.choice('unknown'),
    fallback: undefined as 'unknown' | undefined,
    fallbackText: 'unknown fails where no run could be judged',
  }),
  keepCluster: row({
    flags: '--keep-cluster',
    about: 'leave the last containers running, to look into them',
    read: read.yesOrNo,
    fallback: false,
  }),
} as const;

export type SettingName = keyof typeof table;
type ValueOf<K extends SettingName> = (typeof table)[K] extends Row<infer T> ? T : never;
export type Settings = {
  readonly [K in SettingName]: K extends 'reporter' ? readonly ReporterName[] : ValueOf<K>;
};

export type Origin = 'flag' | 'environment' | 'config' | 'default';

/** The environment variable of a setting: `failOn` is `PITCHPOLE_FAIL_ON`. */
export const variableOf = (name: string): string =>
  `PITCHPOLE_${name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;

/** The setting as options of commander: as it is spelled here, and unseen as it was before and as Maelstrom spells it. */
export function optionsOf(name: SettingName): Option[] {
  const { flags, also, former } = table[name] as Row<unknown>;
  const others = [also?.flags, former === undefined ? undefined : flags.replace(/--[a-z-]+/, `--${former}`)];
  return [
    optionOf(name),
    ...others.filter((other) => other !== undefined).map((other) => new Option(other).hideHelp()),
  ];
}

/** The row as an option of commander; its text stays text, since `settle` reads it. */
export function optionOf(name: SettingName): Option {
  const { flags, about, fallback, fallbackText, many } = table[name] as Row<unknown>;
  const shown = fallbackText ?? (fallback === false || fallback === undefined ? '' : String(fallback));
  const option = new Option(flags, `${about}${shown === '' ? '' : ` (default: ${shown})`} [${variableOf(name)}]`);
  return many
    ? option.argParser((text: string, previous: readonly string[] | undefined) => [...(previous ?? []), text])
    : option;
}

export interface Settled {
  readonly settings: Settings;
  readonly origins: Readonly<Record<SettingName, Origin>>;
}

/**
 * @param flags what commander read, by the attribute names of the flags, which are the keys of the table
 * @param config the settings of the config file, by key
 */
export function settle(
  flags: Readonly<Record<string, unknown>>,
  environment: Readonly<Record<string, string | undefined>>,
  config: Readonly<Record<string, unknown>>,
): Settled {
  const settings: Record<string, unknown> = {};
  const origins: Record<string, Origin> = {};
  for (const name of Object.keys(table) as SettingName[]) {
    const { value, origin } = settleOne(name, flags, environment, config);
    settings[name] = value;
    origins[name] = origin;
  }
  return { settings: settings as Settings, origins: origins as Record<SettingName, Origin> };
}

/**
 * What of the settings changes the circumstances of each run.
 *
 * @param nodesOtherwise how many there are where the settings do not say it
 */
export function overridesOf(settings: Settings, nodesOtherwise?: number): Overrides {
  const { nodes, duration, rate, workload, nemesis, faultPlan: weather } = settings;
  const concurrency = read.clientsFor(settings.concurrency, nodes ?? nodesOtherwise);
  const stopEarly = settings.stopEarly || undefined;
  const all = { nodes, duration, rate, concurrency, workload, nemesis, weather, stopEarly };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

/** The same as a person types it, quoted for a shell: for the commands that a report offers. */
export const flagsOf = ({ duration, weather, stopEarly, otherFaults: _, ...plain }: Overrides): string[] => [
  ...(stopEarly ? ['--stop-early'] : []),
  ...(weather === undefined ? [] : ['--fault-plan', shellWord(faultPlanText(weather))]),
  ...(duration === undefined ? [] : ['--duration', `${duration / 1e6}ms`]),
  ...Object.entries(plain).flatMap(([name, value]) => [`--${name}`, shellWord(String(value))]),
];

function settleOne(
  name: SettingName,
  given: Readonly<Record<string, unknown>>,
  environment: Readonly<Record<string, string | undefined>>,
  config: Readonly<Record<string, unknown>>,
): { value: unknown; origin: Origin } {
  const { flags, also, former, fallback, many, data, read: ours } = table[name] as Row<unknown>;
  const names = [name, ...(former === undefined ? [] : [former])];
  const readAll = (given: unknown, spelled: string, reader = ours): unknown => {
    if (data) return reader(typeof given === 'string' ? given : JSON.stringify(given), spelled);
    const texts = (Array.isArray(given) ? given : [given]).flatMap((item: unknown) => {
      if (!['string', 'number', 'boolean'].includes(typeof item))
        throw new HarnessError({
          code: 'bad-usage',
          message: `${spelled} does not take \`${JSON.stringify(item)}\`.`,
          hint: 'Give a string, a number or a boolean.',
        });
      return many ? String(item).split(',') : [String(item)];
    });
    return many ? texts.map((text) => reader(text, spelled)) : reader(texts[0] ?? '', spelled);
  };
  const flagged = names.find((one) => given[one] !== undefined);
  if (flagged !== undefined) return { value: readAll(given[flagged], longFlag(flags)), origin: 'flag' };
  const spelledOtherwise = also === undefined ? undefined : given[new Option(also.flags).attributeName()];
  if (also !== undefined && spelledOtherwise !== undefined) {
    return { value: readAll(spelledOtherwise, longFlag(also.flags), also.read ?? ours), origin: 'flag' };
  }
  const variable = names.map(variableOf).find((one) => (environment[one] ?? '') !== '');
  if (variable !== undefined) return { value: readAll(environment[variable], variable), origin: 'environment' };
  const key = names.find((one) => config[one] !== undefined);
  if (key !== undefined) return { value: readAll(config[key], `\`${key}\` in the config file`), origin: 'config' };
  return { value: many ? [] : fallback, origin: 'default' };
}

/** As a person types it. */
export const longFlagOf = (name: SettingName): string => longFlag(table[name].flags);

const longFlag = (flags: string): string => /--[a-z-]+/.exec(flags)?.[0] ?? flags;
