/** The description of a command, from which `--help` and the CLI reference are generated, and the options that commands share. */
import { Option } from 'commander';
import type { Work } from '../../controller/context.ts';
import { type Help, optionsOf, type SettingName } from '../../controller/options/options.ts';

export interface CommandSpec {
  /** One line for the list of commands, without a period. */
  readonly summary: string;
  /** The paragraph that follows the summary in the command's own help. */
  readonly details: string;
  readonly argument?: readonly [name: string, description: string];
  /** Set if a command may follow the argument, after `--`. */
  readonly takesCommand?: true;
  /** Set if the argument is another command line, whose options are left in it. */
  readonly passesOptions?: true;
  /** In the order of the help. */
  readonly options: readonly Option[];
  /** Follows the options. */
  readonly table?: () => HelpTable;
  /** Replaces the help, unless `--all` is given. */
  readonly firstScreen?: string;
  readonly examples: readonly string[];
  /** Imports the implementation. This is deferred so that `--help` is fast. */
  readonly load: () => Promise<Work<never>>;
}

export interface HelpTable {
  readonly heading: string;
  readonly rows: readonly (readonly [title: string, text: string])[];
}

export type Commands = Readonly<Record<string, CommandSpec>>;

export const option = (flags: string, description: string): Option => new Option(flags, description);

export const repeatable = (flags: string, description: string): Option =>
  option(flags, `${description}. May be repeated`).argParser((value, previous: readonly string[] = []) => [
    ...previous,
    value,
  ]);

export const settings = (...names: readonly SettingName[]): Option[] => names.flatMap((name) => optionsOf(name));

/** A setting whose meaning or default is different in this command. */
export const setting = (name: SettingName, help: Help): Option[] => optionsOf(name, help);

export const config = option('--config <file>', 'Use this config file (default: pitchpole.config.ts, if it exists)');
/** What it takes to get the tests of a stack's databases again. */
export const databases = settings('compose', 'writes', 'maxLoss', 'maxDowntime', 'login', 'clientCert');
export const json = option('--json', 'Print the result as JSON');
export const flaw = option(
  '--flaw <name>',
  "Use this flaw (deliberate bug) of the pattern (default: the pattern's first)",
);
export const scenario = option(
  '--scenario <name>',
  "Use this scenario of a pattern of `implements` (default: the pattern's first)",
).conflicts('flaw');
