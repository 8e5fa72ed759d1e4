/** Lists the flags that each kind of test and each world refuses, for the help of `run`. */
import { longFlagOf, programSettings, settingsNotFor, settingsWith } from '../../controller/options/options.ts';
import type { Scope } from '../../controller/options/restrictions.ts';
import type { HelpTable } from './command.ts';

const titles: Readonly<Record<Scope, string>> = {
  points: 'Tests of points: `races`, `all-or-nothing`, `crash-points`, `crash-states`, and `-- <command>`',
  'written-points': 'Tests of points without a test suite',
  contract:
    'The scenarios of `implements` (the pattern `generated` does take --duration, and --search with --keep-going)',
  database: 'The databases of a Compose file, besides those of `implements`',
  'named-nodes': 'A service that lists its nodes by name',
  'no-buggy-variant': 'A test without a flaw, if the variant is `buggy`',
  search: 'The pattern `generated` with --search',
  load: 'Tests under load: the other tests of a service, and most built-in patterns',
  steps: 'Built-in patterns that play a scenario, such as `vitess/reshard`',
  configuration: 'The test of a configuration, with --system-config',
  'steps-file': 'A steps file',
  'resumed-run': 'A run with --resume',
  docker: 'Any test on containers',
  sim: 'Any test in the simulator',
  'simulated-service': 'A service in the simulator',
  process: 'A Maelstrom program',
};

/** The help of `run` does not show the flags of Maelstrom programs at all, and those of databases have their own heading. */
function flagsNotFor(scope: Scope): string {
  const shown = settingsNotFor(scope).filter(
    (name) => ![...programSettings, ...settingsWith('needsDatabase')].includes(name),
  );
  return shown.map(longFlagOf).sort().join(', ');
}

export const refusedFlags = (): HelpTable => ({
  heading: 'Flags that do not apply',
  rows: (Object.keys(titles) as Scope[]).map((scope) => [titles[scope], flagsNotFor(scope)]),
});
