/**
 * Turns the option table into command-line options, and resolves the value of each setting. A flag overrides the
 * environment, which overrides the config file, which overrides the default. `--show-config` prints each value's origin.
 */

import { InvalidArgumentError, Option } from 'commander';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import type { Variables } from '../context.ts';
import { faultPlanText } from './fault-plan.ts';
import { type RestrictionName, restrictions, type Scope } from './restrictions.ts';
import type { Group, Row } from './row.ts';
import { type ReporterName, table } from './table.ts';
import { clientsFor } from './values.ts';

export { type ReporterName, table };

export type SettingName = keyof typeof table;
type ValueOf<K extends SettingName> = (typeof table)[K] extends Row<infer T> ? T : never;
export type Settings = {
  readonly [K in SettingName]: K extends 'reporter' ? readonly ReporterName[] : ValueOf<K>;
};

export const settingNames = Object.keys(table) as SettingName[];

const settingsIn = (group: Group): SettingName[] => settingNames.filter((name) => table[name].group === group);

export const pointSettings = settingsIn('Points');
export const programSettings = settingsIn('Maelstrom programs');

export const settingsWith = (restriction: RestrictionName): SettingName[] =>
  settingNames.filter((name) => table[name].restrictions?.includes(restriction));

export const settingsNotFor = (scope: Scope): SettingName[] =>
  settingNames.filter((name) =>
    table[name].restrictions?.some((one) => restrictions[one].notFor.some((other) => other === scope)),
  );

export type Origin = 'flag' | 'environment' | 'config' | 'default';

/** The environment variable of a setting: `failOn` is `PITCHPOLE_FAIL_ON`. */
export const variableOf = (name: string): string =>
  (table[name as SettingName] as Row<unknown> | undefined)?.variable ??
  `PITCHPOLE_${name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;

/** Replaces parts of a setting's help text in one command. */
export type Help = Partial<Pick<Row<unknown>, 'about' | 'fallbackText'>>;

/** The commander options of a setting: its flag, and a hidden one for Maelstrom's name. */
export function optionsOf(name: SettingName, help?: Help): Option[] {
  const { also } = table[name] as Row<unknown>;
  return [optionOf(name, help), ...(also === undefined ? [] : [new Option(also.flags).hideHelp()])];
}

/** The names of all flags and their aliases, in camel case. */
export const flagNames = (): string[] =>
  settingNames.flatMap((name) => optionsOf(name).map((option) => option.attributeName()));

/** The visible commander option of a setting. Its value stays a string until `settle` parses it. */
export function optionOf(name: SettingName, help?: Help): Option {
  const { flags, about, fallback, fallbackText, many, repeats, once } = { ...(table[name] as Row<unknown>), ...help };
  const shown = fallbackText ?? (fallback === false || fallback === undefined ? '' : String(fallback));
  const text = about.replace(/\.$/, '');
  const option = new Option(flags, `${text}${shown === '' ? '' : ` (default: ${shown})`} [${variableOf(name)}]`);
  if (once) return option.argParser(refuseRepeat);
  return many || repeats
    ? option.argParser((text: string, previous: readonly string[] | undefined) => [...(previous ?? []), text])
    : option;
}

function refuseRepeat(text: string, previous: string | undefined): string {
  if (previous !== undefined)
    throw new InvalidArgumentError('Give this flag once, and use one command for each value.');
  return text;
}

export interface ResolvedSettings {
  readonly settings: Settings;
  readonly origins: Readonly<Record<SettingName, Origin>>;
}

/**
 * Resolves every setting from the flags, the environment, the config file and the defaults.
 *
 * @param flags commander's values, whose attribute names are the keys of the table
 */
export function resolveSettings(
  flags: Readonly<Record<string, unknown>>,
  environment: Variables,
  config: Readonly<Record<string, unknown>>,
): ResolvedSettings {
  const settings: Record<string, unknown> = {};
  const origins: Record<string, Origin> = {};
  for (const name of settingNames) {
    const { value, origin } = resolveSetting(name, flags, environment, config);
    settings[name] = value;
    origins[name] = origin;
  }
  return { settings: settings as Settings, origins: origins as Record<SettingName, Origin> };
}

/**
 * Returns the settings that override a pattern's scenario.
 *
 * @param defaultNodes the cluster size for `--concurrency 2n` if `--nodes` is not set
 */
export function overridesOf(settings: Settings, defaultNodes?: number): Overrides {
  const { nodes, duration, rate, workload, nemesis, faultPlan, set } = settings;
  const concurrency = clientsFor(settings.concurrency, nodes ?? defaultNodes);
  const stopEarly = settings.stopEarly || undefined;
  return defined({ nodes, duration, rate, concurrency, workload, nemesis, faultPlan, stopEarly, set });
}

/** Formats overrides as shell-quoted flags, for the replay commands in reports. */
export const flagsOf = ({
  duration,
  faultPlan,
  stopEarly,
  set,
  otherFaults: _,
  known: __,
  continuation: ___,
  isTrial: _isTrial,
  tried: _tried,
  isShrunk: _isShrunk,
  rounds: _rounds,
  ...plain
}: Overrides): string[] => [
  ...Object.entries(set ?? {}).flatMap(([name, value]) => ['--set', shellWord(`${name}=${value}`)]),
  ...(stopEarly ? ['--stop-early'] : []),
  ...(faultPlan === undefined ? [] : ['--fault-plan', shellWord(faultPlanText(faultPlan))]),
  ...(duration === undefined ? [] : ['--duration', `${duration / 1e6}ms`]),
  ...Object.entries(plain).flatMap(([name, value]) => [`--${name}`, shellWord(String(value))]),
];

function resolveSetting(
  name: SettingName,
  flagValues: Readonly<Record<string, unknown>>,
  environment: Variables,
  config: Readonly<Record<string, unknown>>,
): { value: unknown; origin: Origin } {
  const { flags, also, fallback, many, data, read } = table[name] as Row<unknown>;
  const parse = (value: unknown, source: string, reader = read): unknown => {
    if (data) return reader(typeof value === 'string' ? value : JSON.stringify(value), source);
    const items = [value].flat().map((item) => scalarText(item, source));
    if (!many) return reader(items.join(','), source);
    return items.flatMap((item) => item.split(',')).map((item) => reader(item, source));
  };
  if (flagValues[name] !== undefined) return { value: parse(flagValues[name], longFlag(flags)), origin: 'flag' };
  const aliasValue = also === undefined ? undefined : flagValues[new Option(also.flags).attributeName()];
  if (also !== undefined && aliasValue !== undefined) {
    return { value: parse(aliasValue, longFlag(also.flags), also.read), origin: 'flag' };
  }
  const variable = variableOf(name);
  if (environment[variable]) return { value: parse(environment[variable], variable), origin: 'environment' };
  if (config[name] !== undefined)
    return { value: parse(config[name], `\`${name}\` in the config file`), origin: 'config' };
  return { value: many ? [] : fallback, origin: 'default' };
}

function scalarText(value: unknown, source: string): string {
  if (['string', 'number', 'boolean'].includes(typeof value)) return String(value);
  throw new HarnessError({
    code: 'bad-usage',
    message: `${source} does not take \`${JSON.stringify(value)}\`.`,
    hint: 'Give a string, a number or a boolean.',
  });
}

/** The long flag of a setting: `failOn` is `--fail-on`. */
export const longFlagOf = (name: SettingName): string => longFlag(table[name].flags);

const longFlag = (flags: string): string => /--[a-z-]+/.exec(flags)?.[0] ?? flags;
