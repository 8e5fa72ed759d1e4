/** Finds a test by its names. Patterns contain functions, so tasks and the headers of histories have only those. */
import type { HistoryHeader, VariantSettings } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { NamedTest as BaseNamedTest, Registries, TestNames } from '../../harness/run/registry.ts';
import type { Origin } from '../../harness/run/replay.ts';
import { isPlanned, type Overrides } from '../../harness/run/run-config.ts';
import type { FailurePattern, Target } from './flaws.ts';
import { patternsOf } from './matrix/fault-matrix.ts';
import { sabotagesOf } from './sabotage.ts';
import { inVariant, type Test, testOf, testsOf, variantOf, withoutSignal } from './tests.ts';

/** The exports of the module that worker threads import. */
export interface Registry extends Registries {
  readonly targets: Readonly<Record<string, Target>>;
}

export interface NamedTest extends BaseNamedTest {
  readonly target: Target;
  readonly pattern: FailurePattern;
  readonly test: Test;
}

/** The tests that can be named: the pattern's own, and those that `--sabotage` adds. */
export const allTestsOf = (pattern: FailurePattern): readonly Test[] => [
  ...testsOf(pattern),
  ...sabotagesOf(pattern).map((flaw) => testOf(flaw)),
];

/** Returns undefined if the target, the pattern or the test is unknown. */
export function findTest(
  { targets }: Registry,
  names: Pick<TestNames, 'target'> & Partial<TestNames>,
): NamedTest | undefined {
  const target = targets[names.target];
  const pattern = target && patternsOf(target).find(({ id }) => id === names.pattern);
  const test = pattern && allTestsOf(pattern).find(({ name }) => name === names.test);
  return target && pattern && test && { target, pattern, test: inVariant(test, variantOf(names)) };
}

/** A signal is tuned to its test's own faults and load, so it is dropped under others. */
export const testUnder = (overrides: Overrides, test: Test): Test =>
  isPlanned(overrides) ? test : withoutSignal(test);

/**
 * Reads a run's origin from the header of its history.
 *
 * @throws HarnessError if the registry does not have the target, pattern or test.
 */
export function originOf(header: HistoryHeader, registry: Registry): Origin & { readonly settings: VariantSettings } {
  if (header.world === 'process') {
    throw new HarnessError({
      code: 'bad-input',
      message: 'This history comes from an external program, which cannot be replayed from a seed.',
      hint: 'Run it again with the command in its report, or check the history with `pitchpole check`.',
    });
  }
  const named = findTest(registry, header);
  if (named === undefined) {
    const name = [header.target, header.pattern, header.test].filter((part) => part !== undefined).join(', ');
    throw new HarnessError({
      code: 'bad-input',
      message: `This history comes from a test that is not defined here: ${name}.`,
      hint: 'Replay it with the pitchpole version and the config file that produced it.',
    });
  }
  return {
    ...named,
    seed: header.seed,
    world: header.world,
    settings: header.variant,
    schedule: header.schedule,
    nodes: header.nodes.length,
    stalls: header.stalls === true,
    boundaries: header.boundaries === true,
    ...defined({
      overrides: header.changed,
      script: header.script,
      sourceWorld: header.sourceWorld,
      load: header.load,
    }),
  };
}
