/** The type of `pitchpole.config.ts`. Its settings are derived from the option table, so it has every key of the loader. */

import type { FaultPlanInput, Replace } from '../../harness/core/model/inputs.ts';
import type { Definitions } from '../../targets/catalogue/definitions.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { SettingName, Settings } from './options.ts';

/** Settings that are written in another form than the one that they are parsed to. */
interface WrittenAs {
  seed: number | string;
  variant: 'buggy' | 'flawed' | 'fixed' | 'both';
  duration: string;
  search: string;
  nodes: number | string | readonly string[];
  faultPlan: string | FaultPlanInput | readonly FaultPlanInput[];
  reporter: string | readonly string[];
  shard: string;
  allowAddress: string | readonly string[];
  point: string | readonly string[];
  action: string | readonly string[];
  budget: number | string;
  availability: number | 'total';
  latency: number | string;
  nemesisInterval: number | string;
  image: string | readonly string[] | Readonly<Record<string, string>>;
  against: WrittenAs['image'];
  systemConfig: WrittenAs['image'];
  compose: string | readonly string[];
  writes: WrittenAs['set'];
  maxLoss: WrittenAs['image'];
  maxDowntime: WrittenAs['image'];
  login: string | readonly string[];
  clientCert: string | readonly string[];
  set: string | readonly string[] | Readonly<Record<string, string | number | boolean>>;
}

type SettingDefaults = {
  readonly [Name in SettingName]?: Name extends keyof WrittenAs ? WrittenAs[Name] : NonNullable<Settings[Name]>;
};

/** The argument of `defineConfig`: a `Config` whose targets may have durations as text. */
export interface ConfigInput extends Definitions, SettingDefaults {}

/**
 * The contents of `pitchpole.config.ts`: your own targets, workloads and nemeses, and a default for any flag of
 * `pitchpole run`, in camel case (`--fail-on` is `failOn`). Flags and environment variables override these defaults.
 */
export type Config = Replace<ConfigInput, { targets: readonly Target[] }>;

/**
 * Gives the default export of `pitchpole.config.ts` its type.
 *
 * @example
 * export default defineConfig({ targets: [store], builtIn: false, world: 'docker', duration: '30s' });
 */
export function defineConfig(config: Config): Config;
export function defineConfig(config: ConfigInput): ConfigInput;
export function defineConfig(config: ConfigInput): ConfigInput {
  return config;
}
