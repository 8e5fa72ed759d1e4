/**
 * Which settings do not apply to which kind of test and in which world. `refuse.ts` enforces this table, `run --help --all` prints
 * it, and `test/compatibility/flags/exit-codes.txt` shows the result for each combination.
 */
import type { WorldKind } from '../../harness/core/model/types.ts';
import type { PatternKind } from '../../harness/core/test/test.ts';
import type { SettingName } from './options.ts';
import type { Group } from './row.ts';
import { table } from './table.ts';

/**
 * What a test is, or where it runs. `written-points` is a test of points whose requests do not come from a suite. `named-nodes` is a test
 * that cannot have the number of nodes that was asked for, and `no-buggy-variant` one that lacks the variant that was asked for.
 */
export type Scope =
  | PatternKind
  | WorldKind
  | 'written-points'
  | 'simulated-service'
  | 'configuration'
  | 'search'
  | 'named-nodes'
  | 'no-buggy-variant';

/** Of the chosen tests, how many must be unable to take a setting before it is refused. */
export type Quantifier = 'any' | 'all';

export interface Restriction {
  readonly settings: readonly SettingName[];
  readonly notFor: readonly Scope[];
  /** Refuses the flag, but not a config key or an environment variable, which may be meant for other runs. */
  readonly refusesFlag?: Quantifier;
  /** Refuses every value but the default, wherever it was set. */
  readonly refusesValue?: Quantifier;
  /** Continues a sentence that starts with the setting. */
  problem(subject: string): string;
  /** Default: "Remove it." */
  readonly hint?: string;
}

const settingsIn = (group: Group): SettingName[] =>
  (Object.keys(table) as SettingName[]).filter((name) => table[name].group === group);

export const pointSettings = settingsIn('Points');
export const programSettings = settingsIn('Maelstrom programs');
const loadSettings: readonly SettingName[] = ['duration', 'rate', 'concurrency', 'workload', 'nemesis', 'faultPlan'];

/** What steps decide by themselves. */
export const fixedBySteps: readonly SettingName[] = [...loadSettings, 'nodes', 'sabotage'];

const onlyWithPoints = 'Remove it, or run the `races`, `all-or-nothing` or `crash-points` of an application.';

/** The first one that is violated is reported. */
export const restrictions: readonly Restriction[] = [
  {
    // The probes choose their own load and faults, and their figures would mean something else under others.
    settings: [
      ...loadSettings,
      'grep',
      'scenario',
      'variant',
      'lastFailed',
      'shard',
      'guided',
      'search',
      'shrinkFor',
      'skipCoverage',
      'sabotage',
      'stopEarly',
      'against',
      'build',
      'keepCluster',
      'allowAddress',
      ...pointSettings,
    ],
    notFor: ['configuration'],
    refusesFlag: 'all',
    problem: () => 'does not apply to the test of a configuration',
  },
  {
    settings: ['shard', 'lastFailed', 'repeat', 'image', 'against', 'set', 'scenario', ...pointSettings],
    notFor: ['process'],
    refusesValue: 'all',
    problem: () => 'is for patterns and does not apply to Maelstrom programs',
  },
  {
    settings: ['grep', 'variant'],
    notFor: ['process'],
    refusesFlag: 'all',
    problem: () => 'is for patterns and does not apply to Maelstrom programs',
  },
  {
    settings: ['variant'],
    notFor: ['no-buggy-variant'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests has a buggy variant',
  },
  {
    settings: ['guided', 'skipCoverage'],
    notFor: ['docker', 'process'],
    refusesFlag: 'all',
    problem: (world) => `is for the simulator only: ${world} does not measure coverage`,
    hint: 'Remove it. For a built-in target, you can also add `-w sim`.',
  },
  {
    settings: ['shrinkFor'],
    notFor: ['docker', 'process'],
    refusesFlag: 'all',
    problem: (world) => `is for the simulator only: with ${world}, a search does not shrink`,
    hint: 'Remove it, or add `-w sim`.',
  },
  {
    settings: programSettings,
    notFor: ['sim', 'docker'],
    refusesValue: 'all',
    problem: (world) => `applies only to Maelstrom programs, which do not run with ${world}`,
    hint: 'Add `-w process`.',
  },
  {
    settings: ['repeat'],
    notFor: ['sim'],
    refusesValue: 'all',
    problem: () => 'is for containers only: in the simulator, the same seed always gives the same run',
    hint: 'Increase --seeds, or add `-w docker`.',
  },
  {
    settings: ['build'],
    notFor: ['process'],
    refusesFlag: 'all',
    problem: () => 'is for a Compose file only: this run builds no images',
    hint: 'Remove it.',
  },
  {
    settings: ['allowAddress', 'keepCluster'],
    notFor: ['sim', 'process'],
    refusesFlag: 'all',
    problem: () => 'is for containers only',
    hint: 'Remove it, or add `-w docker`.',
  },
  {
    settings: ['image', 'against'],
    notFor: ['simulated-service'],
    refusesFlag: 'any',
    problem: (test) => `does not apply to ${test}: the simulator runs only the programs that the config names`,
    hint: 'Remove it, or add `-w docker`.',
  },
  {
    settings: ['guided'],
    notFor: ['simulated-service'],
    refusesFlag: 'any',
    problem: (test) => `does not apply to ${test}: the simulator measures no coverage in the programs of a service`,
  },
  {
    settings: ['scenario'],
    notFor: ['load', 'steps', 'points'],
    refusesValue: 'all',
    problem: () => 'does not apply: none of the chosen tests has scenarios',
    hint: 'Remove it, or choose a service with `implements`.',
  },
  {
    settings: ['search'],
    notFor: ['load', 'steps', 'contract', 'points', 'process'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests generates histories',
    hint: 'Remove it, or choose the pattern `generated`, which a service gets from `implements`, or from `clients` and `survives`. If `generated` is skipped, `--list` says what it needs.',
  },
  {
    settings: ['shrinkFor'],
    notFor: ['load', 'steps', 'contract', 'points'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests plays rounds of steps',
    hint: 'Remove it, or choose the pattern `generated` of a cluster or a store.',
  },
  {
    settings: ['skipCoverage'],
    notFor: ['load', 'steps', 'contract', 'points'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests is searched',
    hint: 'Remove it, or add --search.',
  },
  {
    settings: ['seeds', 'repeat'],
    notFor: ['search'],
    refusesFlag: 'all',
    problem: () => 'does not apply to a search, which takes new seeds until its time is over',
    hint: 'Remove it, or remove --search and the setting `search`.',
  },
  {
    settings: ['nodes'],
    notFor: ['named-nodes'],
    refusesFlag: 'any',
    refusesValue: 'all',
    problem: (test) => `does not apply to ${test}, whose service has a fixed list of nodes`,
    hint: 'Change that list, or write `nodes: 3` and let `container: (node, nodes) => …` name the peers.',
  },
  {
    settings: ['point', 'action', 'points', 'keepGoing'],
    notFor: ['load', 'steps', 'contract'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests has points',
    hint: onlyWithPoints,
  },
  {
    settings: ['allowSuiteFailure'],
    notFor: ['load', 'steps', 'contract', 'written-points'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests runs a test suite',
    hint: 'Remove it, or give the command of your suite after `--`.',
  },
  {
    settings: ['budget'],
    notFor: ['load', 'steps'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests has points or scenarios',
    hint: onlyWithPoints,
  },
  {
    settings: ['list'],
    notFor: ['load', 'steps'],
    refusesValue: 'any',
    problem: (test) => `does not apply to ${test}, which has no points or scenarios`,
    hint: 'Name a test that has some, such as `<service>/races`. `pitchpole list` prints all tests.',
  },
  {
    settings: [...loadSettings, 'seeds', 'repeat', 'guided', 'sabotage', 'stopEarly'],
    notFor: ['points'],
    refusesFlag: 'all',
    problem: (test) => `does not apply to ${test}, which sends its own requests and faults, on one seed`,
  },
  {
    settings: ['nodes'],
    notFor: ['steps'],
    refusesFlag: 'any',
    refusesValue: 'all',
    problem: (test) => `does not apply to ${test}, whose steps need their own nodes`,
  },
  {
    settings: fixedBySteps.filter((name) => name !== 'nodes'),
    notFor: ['steps', 'contract'],
    refusesFlag: 'any',
    refusesValue: 'all',
    problem: (test) => `does not apply to ${test}, which takes its load and faults from the service and its promises`,
    hint: 'Remove it. To search longer, use --seeds.',
  },
];

export const settingsNotFor = (scope: Scope): SettingName[] =>
  restrictions.filter(({ notFor }) => notFor.includes(scope)).flatMap(({ settings }) => settings);
