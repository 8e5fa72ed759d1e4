import { describe, expect, it } from 'vitest';
import { importersIn } from './importers.ts';
import { planOf } from './plan.ts';
import { type Selection, selectTests } from './selection.ts';
import { describeLeft } from './summary.ts';

type Sources = Readonly<Record<string, string>>;

const project: Sources = {
  'harness/core/clock.ts': '',
  'harness/core/clock.test.ts': '',
  'harness/core/random.test.ts': '',
  'harness/core/parts/tick.ts': '',
  'harness/run/run.ts': "import { now } from '../core/clock.ts';",
  'harness/run/run.test.ts': '',
  'harness/run/types.test.ts': "import type {\n  Clock,\n} from '../core/clock.ts';",
  'cli/main.ts': "import { run } from '#harness/run/run';",
  'cli/main.test.ts': "import './main.ts';",
  'reports/axis.test.ts': "import { now } from '#harness/core/clock';",
  'reports/axis.docker.test.ts': "import { now } from '#harness/core/clock';",
  'workloads/contracts/lock/rules.ts': '',
  'test/contracts/lock.test.ts': '',
  'test/contracts/log.test.ts': "const entry = new URL('../programs/server.mjs', import.meta.url);",
  'test/programs/server.mjs': '',
  'test/contracts/workloads.test.ts': '',
  'test/worlds/lock.test.ts': '',
  'cli/commands/record.test.ts': '',
  'test/cli/cli.e2e.test.ts': '',
  'test/docs/docs.test.ts': '',
};

function select(changed: readonly string[], sources: Sources = project): Selection {
  const files = Object.keys(sources);
  return selectTests(
    changed,
    files,
    importersIn(files, (file) => sources[file] ?? ''),
  );
}

const usersOfClock = (folder: string): Sources =>
  Object.fromEntries(
    Array.from({ length: 50 }, (_, index) => [`${folder}/user-${index}.test.ts`, "import '#harness/core/clock';"]),
  );

describe('the selection', () => {
  it('has the nearest tests first, and none that is two modules away or imports only types', () => {
    expect(select(['harness/core/clock.ts'])).toMatchObject({
      selected: [
        'harness/core/clock.test.ts',
        'reports/axis.test.ts',
        'harness/core/random.test.ts',
        'harness/run/run.test.ts',
      ],
      tooSlow: ['reports/axis.docker.test.ts'],
      untested: [],
    });
  });

  it.each([
    ['a test', 'harness/core/random.test.ts', ['harness/core/random.test.ts']],
    ['a deleted test', 'harness/core/gone.test.ts', []],
    ['a deleted module', 'cli/gone.ts', ['cli/main.test.ts']],
    [
      'a folder without tests',
      'harness/core/parts/tick.ts',
      ['harness/core/clock.test.ts', 'harness/core/random.test.ts'],
    ],
    ['a subfolder', 'cli/commands/replay.ts', ['cli/commands/record.test.ts', 'cli/main.test.ts']],
    ['a contract', 'workloads/contracts/lock/rules.ts', ['test/contracts/lock.test.ts']],
    ['a program that a test starts', 'test/programs/server.mjs', ['test/contracts/log.test.ts']],
    ['a page', 'docs/reference/results.md', ['test/docs/docs.test.ts']],
  ])('for %s', (_, file, tests) => {
    expect(select([file]).selected).toEqual(tests);
  });

  it('prefers near importers if not all fit, and still gives another file its turn', () => {
    const sources = { ...project, ...usersOfClock('cli'), ...usersOfClock('harness/core/users') };
    const { selected, overBudget } = select(['harness/core/clock.ts', 'test/programs/server.mjs'], sources);
    expect(selected).toEqual(
      expect.arrayContaining(['harness/core/users/user-0.test.ts', 'test/contracts/log.test.ts']),
    );
    expect(overBudget).toEqual(expect.arrayContaining(Object.keys(usersOfClock('cli'))));
  });

  it('takes a loosely related end-to-end test last', () => {
    const sources = {
      ...project,
      'test/cli/cli.e2e.test.ts': "import '#cli/commands/run';",
      'cli/commands/run.ts': "import './replay.ts';",
    };
    expect(select(['cli/commands/replay.ts'], sources).selected).toEqual([
      'cli/commands/record.test.ts',
      'cli/main.test.ts',
      'test/cli/cli.e2e.test.ts',
    ]);
  });

  it('has every changed test, however many there are', () => {
    const tests = usersOfClock('cli');
    expect(select(Object.keys(tests), tests).selected).toEqual(Object.keys(tests));
  });
});

it('the summary accounts for every test that is left out, and for a change without a test', () => {
  const selection = select(['harness/core/clock.ts', 'package.json'], { ...project, ...usersOfClock('cli') });
  const text = describeLeft(selection, planOf([], [], selection.selected, true));
  expect([selection.selected.length, selection.total]).toEqual([20, 64]);
  expect(text).toMatch(/lack of time \(34\):(\n {2}\S+){12}\n {2}and 22 more/);
  expect(text).toContain('(1):\n  reports/axis.docker.test.ts');
  expect(text).toContain('no test was selected (1):\n  package.json');
  expect(text).toContain('9 other test files');
});

describe('the plan', () => {
  const files = Object.keys(project);

  it.each([
    [false, 'unit tests', 'cli/main.ts', 'cli/main.test.ts', true],
    [true, 'an end-to-end test', 'cli/main.ts', 'test/cli/cli.e2e.test.ts', true],
    [true, 'a checker package', 'checkers/elle/src/index.ts', 'cli/main.test.ts', true],
    [true, 'a checkout without `dist`', 'cli/main.ts', 'cli/main.test.ts', false],
  ])('has `builds: %s` for %s', (builds, _, changed, test, isBuilt) => {
    expect(planOf([changed], files, [test], isBuilt).builds).toBe(builds);
  });

  it('lints the changed files that exist, or all if the rules have changed', () => {
    expect(planOf(['cli/main.ts', 'cli/gone.ts'], files, [], true).linted).toEqual(['cli/main.ts']);
    expect(planOf(['lint/words.grit'], files, [], true).linted).toEqual(['.']);
  });

  it('lints C and Perl only if they have changed', () => {
    const lints = (file: string): boolean[] => {
      const { lintsC, lintsPerl } = planOf([file], files, [], true);
      return [lintsC, lintsPerl];
    };
    expect(lints('harness/worlds/sim/linux/kernel/files.c')).toEqual([true, false]);
    expect(lints('harness/worlds/docker/agent/perl/Clock.pm')).toEqual([false, true]);
  });
});
