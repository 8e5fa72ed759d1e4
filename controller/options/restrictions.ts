/**
 * The reasons why a setting may not apply to a test or in a world. A row of `table.ts` names those that hold for it. `refuse.ts` enforces
 * them, `run --help --all` prints them, and `test/compatibility/flags/exit-codes.txt` shows the result for each combination.
 */
import type { WorldKind } from '../../harness/core/model/types.ts';
import type { PatternKind } from '../../targets/catalogue/tests.ts';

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
  | 'database'
  | 'search'
  | 'steps-file'
  | 'resumed-run'
  | 'named-nodes'
  | 'no-buggy-variant';

/** Of the chosen tests, how many must be unable to take a setting before it is refused. */
export type Quantifier = 'any' | 'all';

export interface Restriction {
  readonly notFor: readonly Scope[];
  /** A test that also has this scope takes the setting all the same. */
  readonly unless?: Scope;
  /** Refuses the flag, but not a config key or an environment variable, which may be meant for other runs. */
  readonly refusesFlag?: Quantifier;
  /** Refuses every value but the default, wherever it was set. */
  readonly refusesValue?: Quantifier;
  /** Continues a sentence that starts with the setting. */
  problem(subject: string): string;
  /** Default: "Remove it." */
  readonly hint?: string;
}

const onlyWithPoints = 'Remove it, or run the `races`, `all-or-nothing` or `crash-points` of an application.';

/** The first one that is violated is reported. */
export const restrictions = {
  notConfiguration: {
    // The probes choose their own load and faults, and their figures would mean something else under others.
    notFor: ['configuration'],
    refusesFlag: 'all',
    problem: () => 'does not apply to the test of a configuration',
  },
  patternsOnly: {
    notFor: ['process'],
    refusesValue: 'all',
    problem: () => 'is for patterns and does not apply to Maelstrom programs',
  },
  patternsOnlyAsFlag: {
    notFor: ['process'],
    refusesFlag: 'all',
    problem: () => 'is for patterns and does not apply to Maelstrom programs',
  },
  needsBuggyVariant: {
    notFor: ['no-buggy-variant'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests has a buggy variant',
  },
  needsCoverage: {
    notFor: ['docker', 'process'],
    refusesFlag: 'all',
    problem: (world) => `is for the simulator only: ${world} does not measure coverage`,
    hint: 'Remove it. For a built-in target, you can also add `-w sim`.',
  },
  needsShrinking: {
    notFor: ['docker', 'process'],
    refusesFlag: 'all',
    problem: (world) => `is for the simulator only: with ${world}, a search does not shrink`,
    hint: 'Remove it, or add `-w sim`.',
  },
  programsOnly: {
    notFor: ['sim', 'docker'],
    refusesValue: 'all',
    problem: (world) => `applies only to Maelstrom programs, which do not run with ${world}`,
    hint: 'Add `-w process`.',
  },
  needsRealTime: {
    notFor: ['sim'],
    refusesValue: 'all',
    problem: () => 'is for containers only: in the simulator, the same seed always gives the same run',
    hint: 'Increase --seeds, or add `-w docker`.',
  },
  needsImages: {
    notFor: ['process'],
    refusesFlag: 'all',
    problem: () => 'is for a Compose file only: this run builds no images',
    hint: 'Remove it.',
  },
  containersOnly: {
    notFor: ['sim', 'process'],
    refusesFlag: 'all',
    problem: () => 'is for containers only',
    hint: 'Remove it, or add `-w docker`.',
  },
  notSimulatedService: {
    notFor: ['simulated-service'],
    refusesFlag: 'any',
    problem: (test) => `does not apply to ${test}: the simulator runs only the programs that the config names`,
    hint: 'Remove it, or add `-w docker`.',
  },
  needsMarks: {
    notFor: ['simulated-service'],
    refusesFlag: 'any',
    problem: (test) => `does not apply to ${test}: the simulator measures no coverage in the programs of a service`,
  },
  needsScenarios: {
    notFor: ['load', 'steps', 'points'],
    refusesValue: 'all',
    problem: () => 'does not apply: none of the chosen tests has scenarios',
    hint: 'Remove it, or choose a service with `implements`.',
  },
  needsGenerated: {
    notFor: ['load', 'steps', 'contract', 'points', 'process'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests generates histories',
    hint: 'Remove it, or choose the pattern `generated`, which a service gets from `implements`, or from `clients` and `survives`. If `generated` is skipped, `--list` says what it needs.',
  },
  needsDatabase: {
    notFor: ['load', 'steps', 'contract', 'points', 'process', 'configuration'],
    unless: 'database',
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests is that of a database in a Compose file',
    hint: 'Remove it, or name the file with --compose.',
  },
  notDatabase: {
    notFor: ['database'],
    refusesFlag: 'any',
    problem: () => 'does not apply to the databases of a stack, which are tested as they are',
    hint: 'Make the change in a second file for --compose.',
  },
  needsRounds: {
    notFor: ['load', 'steps', 'contract', 'points'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests plays rounds of steps',
    hint: 'Remove it, or choose the pattern `generated` of a cluster or a store.',
  },
  needsSearch: {
    notFor: ['load', 'steps', 'contract', 'points'],
    unless: 'search',
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests is searched',
    hint: 'Remove it, or add --search.',
  },
  notSearch: {
    notFor: ['search'],
    refusesFlag: 'all',
    problem: () => 'does not apply to a search, which takes new seeds until its time is over',
    hint: 'Remove it, or remove --search and the setting `search`.',
  },
  needsNodeCount: {
    notFor: ['named-nodes'],
    refusesFlag: 'any',
    refusesValue: 'all',
    problem: (test) => `does not apply to ${test}, whose service has a fixed list of nodes`,
    hint: 'Change that list, or write `nodes: 3` and let `container: (node, nodes) => …` name the peers.',
  },
  needsPoints: {
    notFor: ['load', 'steps', 'contract'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests has points',
    hint: onlyWithPoints,
  },
  needsSuite: {
    notFor: ['load', 'steps', 'contract', 'written-points'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests runs a test suite',
    hint: 'Remove it, or give the command of your suite after `--`.',
  },
  needsPointsOrScenarios: {
    notFor: ['load', 'steps'],
    refusesFlag: 'all',
    problem: () => 'does not apply: none of the chosen tests has points or scenarios',
    hint: onlyWithPoints,
  },
  listsPointsOrScenarios: {
    notFor: ['load', 'steps'],
    refusesValue: 'any',
    problem: (test) => `does not apply to ${test}, which has no points or scenarios`,
    hint: 'Name a test that has some, such as `<service>/races`. `pitchpole list` prints all tests.',
  },
  notPoints: {
    notFor: ['points'],
    refusesFlag: 'all',
    problem: (test) => `does not apply to ${test}, which sends its own requests and faults, on one seed`,
  },
  notNodesOfSteps: {
    notFor: ['steps'],
    refusesFlag: 'any',
    refusesValue: 'all',
    problem: (test) => `does not apply to ${test}, whose steps need their own nodes`,
  },
  notSteps: {
    notFor: ['steps', 'contract'],
    refusesFlag: 'any',
    refusesValue: 'all',
    problem: (test) => `does not apply to ${test}, which takes its load and faults from the service and its promises`,
    hint: 'Remove it. To search longer, use --seeds.',
  },
  notStepsFile: {
    // The file chooses the test and its steps.
    notFor: ['steps-file'],
    refusesFlag: 'all',
    problem: () => 'does not apply to a steps file',
  },
  notResumed: {
    notFor: ['resumed-run'],
    refusesFlag: 'all',
    problem: () => 'cannot be given again, because a resumed run keeps its original options',
    hint: 'Remove it, or start a new run without --resume.',
  },
} as const satisfies Record<string, Restriction>;

export type RestrictionName = keyof typeof restrictions;
