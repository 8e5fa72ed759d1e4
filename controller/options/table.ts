/** The table of all settings. Each row defines a flag, an environment variable, a config key, a default, a help line and its restrictions. */

import type { WorldKind } from '../../harness/core/model/types.ts';
import { databaseRows } from '../databases/options.ts';
import { programRows } from '../maelstrom/options.ts';
import { readAllowedAddresses } from './allowed-addresses.ts';
import { readShard } from './ci-options.ts';
import { readFaultPlan } from './fault-plan.ts';
import type { RestrictionName } from './restrictions.ts';
import { inGroup, optional, type Row, restricted, row } from './row.ts';
import { readAssignments, readSystemConfig } from './set.ts';
import * as read from './values.ts';

const reporterNames = ['list', 'line', 'json', 'junit', 'html', 'github'] as const;
export type ReporterName = (typeof reporterNames)[number];

const toggle = (flags: string, about: string, restrictions: readonly RestrictionName[] = []): Row<boolean> => ({
  flags,
  about,
  read: read.yesOrNo,
  fallback: false,
  restrictions,
});
const fromPattern = 'set by the pattern';

const selection = inGroup('Selection', {
  world: row({
    flags: '-w, --world <world>',
    about: 'Run the nodes in the deterministic simulator (sim) or in containers (docker)',
    read: read.choice('sim', 'docker', 'process'),
    fallback: 'sim' as WorldKind,
    restrictions: ['notResumed'],
  }),
  grep: optional({
    flags: '-g, --grep <regexp>',
    about: 'Run only the patterns whose id or title matches',
    read: read.pattern,
    fallbackText: 'all patterns',
    restrictions: ['notConfiguration', 'patternsOnlyAsFlag', 'notStepsFile', 'notResumed'],
  }),
  scenario: optional({
    flags: '--scenario <name>',
    about: 'Run only this scenario of a service with `implements`. --list prints their names',
    read: read.word,
    once: true,
    fallbackText: 'all scenarios',
    restrictions: ['notConfiguration', 'patternsOnly', 'needsScenarios', 'notStepsFile', 'notResumed'],
  }),
  variant: row({
    flags: '--variant <variant>',
    about:
      'Run only the `buggy` variant of each flaw (deliberate bug), which must fail, or only the `fixed` one, which must pass',
    read: read.variant('fixed', 'both'),
    fallback: 'both' as 'buggy' | 'fixed' | 'both',
    restrictions: ['notConfiguration', 'patternsOnlyAsFlag', 'needsBuggyVariant', 'notStepsFile', 'notResumed'],
  }),
  set: optional({
    flags: '--set <name=value>',
    about:
      'Change a setting of the target or of its server, such as version=6.2.0 or appendfsync=everysec. May be repeated',
    read: readAssignments,
    repeats: true,
    data: true,
    fallbackText: fromPattern,
    restrictions: ['patternsOnly', 'notDatabase', 'notResumed'],
  }),
  lastFailed: toggle('--last-failed', 'Re-run only the failures of the last run, with the same seeds', [
    'notConfiguration',
    'patternsOnly',
    'notStepsFile',
  ]),
  shard: optional({
    flags: '--shard <part>',
    about: 'Run one shard of the tests, such as 3/8. Use `auto` to take the shard from the CI environment',
    read: readShard,
    fallbackText: 'all tests',
    restrictions: ['notConfiguration', 'patternsOnly', 'notStepsFile'],
  }),
});

const ofLoad = ['notConfiguration', 'notPoints', 'notSteps', 'notResumed'] as const;

const loadAndFaults = inGroup('Load and faults', {
  duration: optional({
    flags: '--duration <time>',
    also: { flags: '--time-limit <seconds>', read: read.secondsOrDuration },
    about: 'Apply the load for this long, such as 30s. With `implements`, only the pattern `generated` takes it',
    read: read.duration,
    fallbackText: fromPattern,
    restrictions: [...ofLoad, 'notStepsFile'],
  }),
  rate: optional({
    flags: '--rate <number>',
    about: 'Send this many operations per second, across all clients',
    read: read.positiveNumber,
    fallbackText: fromPattern,
    restrictions: ofLoad,
  }),
  concurrency: optional({
    flags: '--concurrency <count>',
    about: 'Use this many concurrent clients. 2n means two per node',
    read: read.clientCount,
    fallbackText: fromPattern,
    restrictions: ofLoad,
  }),
  nodes: optional({
    flags: '--nodes <count>',
    also: { flags: '--node-count <count>', read: read.wholeNumber(1, read.maxNodes) },
    about: 'Start this many nodes. For a Maelstrom program, a list such as n1,n2,n3 also names them',
    read: read.nodeCount,
    fallbackText: 'set by the target',
    restrictions: ['needsNodeCount', 'notNodesOfSteps', 'notResumed'],
  }),
  workload: optional({
    flags: '--workload <name>',
    about: 'Use this workload to generate the operations',
    read: read.word,
    fallbackText: fromPattern,
    restrictions: ofLoad,
  }),
  nemesis: optional({
    flags: '--nemesis <name>',
    about: "Inject this kind of fault instead of the pattern's faults. Separate several names with commas",
    read: read.word,
    fallbackText: fromPattern,
    restrictions: ofLoad,
  }),
  faultPlan: optional({
    flags: '--fault-plan <plan>',
    about: "Replace the pattern's faults with a preset (none, light, moderate, severe), a JSON file or inline JSON",
    read: readFaultPlan,
    fallbackText: fromPattern,
    data: true,
    restrictions: ofLoad,
  }),
});

const points = inGroup('Points', {
  point: optional({
    flags: '--point <id>',
    about: 'Try only this point of a test, such as a crash point. May be repeated',
    read: read.words,
    repeats: true,
    data: true,
    fallbackText: 'all points',
    restrictions: ['needsPoints'],
  }),
  action: optional({
    flags: '--action <name>',
    about: 'Try only the points of this action, flow or step. May be repeated',
    read: read.words,
    repeats: true,
    data: true,
    fallbackText: 'all actions',
    restrictions: ['needsPoints'],
  }),
  points: optional({
    flags: '--points <count>',
    about: 'Try at most this many points of each test, the likeliest first',
    read: read.wholeNumber(1, 10_000_000),
    fallbackText: 'all points',
    restrictions: ['needsPoints'],
  }),
  budget: optional({
    flags: '--budget <time>',
    about:
      'End a test of points after this long, such as 5m. `races` and `all-or-nothing` share the time. Start-up and discovery count, and a suite may take half. With `implements`, skip each scenario that would take longer',
    read: read.duration,
    fallbackText: 'no limit; 10m for a scenario on containers',
    restrictions: ['needsPointsOrScenarios', 'notStepsFile'],
  }),
  list: toggle(
    '--list',
    'Start the service and print the IDs of its points, without trying them. With `implements`, print the scenarios and their lengths',
    ['listsPointsOrScenarios', 'notStepsFile'],
  ),
  keepGoing: toggle(
    '--keep-going',
    'Try all remaining points after one has failed, with a restart if needed. With --search, go on after a failure and list each distinct one',
    ['needsPoints'],
  ),
  allowSuiteFailure: toggle(
    '--allow-suite-failure',
    'If your test suite fails and nothing is found, report a partial pass instead of an inconclusive result',
    ['needsSuite'],
  ),
});

const execution = inGroup('Execution', {
  seed: optional({
    flags: '--seed <seed>',
    about: 'Start from this seed. Run i uses seed + i',
    read: read.seed,
    fallbackText: 'random, printed at the start',
    restrictions: ['notResumed'],
  }),
  seeds: optional({
    flags: '--seeds <count>',
    also: { flags: '--test-count <count>' },
    about: 'Run each test with this many seeds',
    read: read.wholeNumber(1, 1_000_000),
    fallbackText: '8 in sim (3 for services and for all built-in patterns at once, 40 for packages), 1 in docker',
    restrictions: ['notSearch', 'notPoints', 'notResumed'],
  }),
  search: optional({
    flags: '--search <time>',
    about:
      'Search with the pattern `generated` for this much real time, such as 10m, on all cores. Shrinking comes on top',
    read: read.duration,
    fallbackText: 'one run for each seed',
    restrictions: ['notConfiguration', 'needsGenerated', 'notStepsFile', 'notResumed'],
  }),
  shrinkFor: optional({
    flags: '--shrink-for <time>',
    about: 'In the simulator, shrink the steps of each failure of `generated` for at most this long. 0 turns that off',
    read: read.durationOrZero,
    fallbackText: 'while it gains, and at most 15m',
    restrictions: ['notConfiguration', 'needsShrinking', 'needsRounds', 'notStepsFile'],
  }),
  skipCoverage: toggle(
    '--skip-coverage',
    'With --search in the simulator, do not find out which functions of the servers are reached',
    ['notConfiguration', 'needsCoverage', 'needsSearch', 'notResumed'],
  ),
  guided: toggle(
    '--guided',
    'Use coverage-guided search: mutate the faults of runs that reach new behavior (sim only)',
    ['notConfiguration', 'needsCoverage', 'needsMarks', 'notPoints', 'notResumed'],
  ),
  sabotage: toggle('--sabotage', 'Inject wrong client results to verify that the checkers detect them', [
    'notConfiguration',
    'notPoints',
    'notSteps',
    'notResumed',
  ]),
  stopEarly: toggle('--stop-early', 'End a run as soon as an online checker, such as linearizable, finds a violation', [
    'notConfiguration',
    'notPoints',
    'notResumed',
  ]),
  bail: toggle('-x, --bail', 'Stop after the first pattern that fails'),
  workers: optional({
    flags: '-j, --workers <count>',
    about: 'Use this many simulator threads, or 0 for the main thread only. In docker, 1 runs one cluster at a time',
    read: read.wholeNumber(0, 256),
    fallbackText: 'one per core',
  }),
});

const containers = inGroup('Containers', {
  image: optional({
    flags: '--image <image>',
    about:
      'Run a service from another image, such as api=shop:rc1, or build a version of a system, such as etcd@3.5.2. Without `api=`, replace that repository. May be repeated. The simulator takes it only for a database',
    read: read.images,
    repeats: true,
    data: true,
    fallbackText: 'set by the target',
    restrictions: ['patternsOnly', 'notSimulatedService'],
  }),
  against: optional({
    flags: '--against <image>',
    about: 'Repeat the tests with this image, such as api=shop:1.4, and report the differences. May be repeated',
    read: read.images,
    repeats: true,
    data: true,
    fallbackText: 'no comparison',
    restrictions: ['notConfiguration', 'patternsOnly', 'notSimulatedService'],
  }),
  systemConfig: optional({
    flags: '--system-config <file>',
    about: 'Test this configuration file of a real system, such as redis.conf or replica=b.conf. May be repeated',
    read: readSystemConfig,
    repeats: true,
    data: true,
    fallbackText: "the target's own patterns",
    restrictions: ['notDatabase'],
  }),
  repeat: row({
    flags: '--repeat <count>',
    about: 'Run each seed this many times, because container runs are not deterministic',
    read: read.wholeNumber(1, 10_000),
    fallback: 1,
    restrictions: ['patternsOnly', 'needsRealTime', 'notSearch', 'notPoints'],
  }),
  build: toggle('--build', 'Build the images of a Compose file first, as every run does', [
    'notConfiguration',
    'needsImages',
  ]),
  offline: toggle('--offline', 'Never fetch images, remote Compose files or packages'),
  allowAddress: optional({
    flags: '--allow-address <address>',
    about:
      'Let the containers connect to this address outside the run, such as 172.17.0.1:5432 or 10.0.0.0/8. May be repeated',
    read: readAllowedAddresses,
    repeats: true,
    data: true,
    fallbackText: 'none',
    restrictions: ['notConfiguration', 'containersOnly'],
  }),
  keepCluster: toggle('--keep-cluster', 'Leave the last containers running for inspection', [
    'notConfiguration',
    'containersOnly',
  ]),
});

const output = inGroup('Output', {
  reporter: optional({
    flags: '--reporter <name>',
    about: `Use this reporter: ${reporterNames.join(', ')}. May be repeated`,
    read: read.choice(...reporterNames),
    fallbackText: 'list and html, plus github on GitHub Actions',
    many: true,
  }),
  json: toggle('--json', 'Print the result as JSON, and nothing else, to standard output'),
  out: row({
    flags: '--out <folder>',
    about: 'Store each run in a new subfolder of this folder',
    read: read.word,
    fallback: '.pitchpole/runs',
  }),
  results: optional({
    flags: '--results <folder>',
    about: 'Write the results directly to this folder, replacing the files of an earlier run',
    read: read.word,
    fallbackText: 'a new subfolder of --out',
  }),
  nights: optional({
    flags: '--nights <folder>',
    about: 'Compare the results with the earlier nights in this folder, and add this run to them',
    read: read.word,
    fallbackText: 'compare with the earlier runs in --out',
    restrictions: ['notStepsFile'],
  }),
  keep: row({
    flags: '--keep <count>',
    about: 'Keep this many runs in --out, or `all`. Older runs are deleted, unless they failed',
    read: read.countOrAll,
    fallback: 5 as number | 'all',
  }),
  histories: row({
    flags: '--histories <which>',
    about:
      'With `all`, store every history of the report uncompressed. With `auto`, less is stored if there are many simulated tests',
    read: read.choice('auto', 'all'),
    fallback: 'auto' as 'auto' | 'all',
  }),
  verbose: toggle('--verbose', 'Print a line for every pattern, and the checks that were skipped'),
  failOn: optional({
    flags: '--fail-on <status>',
    about: 'Exit with code 2 if any result is inconclusive (`unknown`), or also if any is partial (`partial`)',
    read: read.choice('unknown', 'partial'),
    fallbackText: 'unknown',
  }),
});

export const table = {
  ...selection,
  ...inGroup('Databases', databaseRows),
  ...loadAndFaults,
  ...restricted(points, ['notConfiguration', 'patternsOnly']),
  ...execution,
  ...containers,
  ...output,
  ...restricted(inGroup('Maelstrom programs', programRows), ['programsOnly']),
} as const;
