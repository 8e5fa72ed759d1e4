/** The tests of a pattern. A flaw is two tests of one name: the buggy variant, which must fail, and the fixed variant, which must pass. */
import {
  type Test as BaseTest,
  kindOfTest,
  mustPass,
  type TestDefinition,
  type TestKind,
  testOfControl,
} from '../../harness/core/test/test.ts';
import { defined } from '../../harness/core/util/defined.ts';
import type { FailurePattern, Flaw, Signal } from './flaws.ts';

export type VariantName = 'buggy' | 'fixed';

/** The kind of a pattern's tests. Those of a `contract` have steps, and are the scenarios of a service's `implements`. */
export type PatternKind = TestKind | 'contract';

export interface Test extends BaseTest {
  /** The flaw that this test is a variant of. */
  readonly flaw?: Pick<Flaw, 'switches' | 'expect' | 'sabotage' | 'documentation'>;
  /** An alert that must fire if the test is expected to fail, and must not otherwise. */
  readonly signal?: Signal;
}

/** A flaw that expects no anomaly has only one test, which must pass. */
export function testOf(definition: TestDefinition | Flaw, variant: VariantName = 'fixed'): Test {
  if (!('expect' in definition)) return testOfControl(definition);
  const { name, about, scenario, inDocker, signal, switches, expect, sabotage, documentation } = definition;
  const test: Test = {
    ...testOfControl({ name, about, scenario, ...defined({ inDocker }) }),
    flaw: { switches, expect, ...defined({ sabotage, documentation }) },
    pinned: Object.keys(switches),
    aimsAt: expect,
    ...(signal && { signal, observe: (history) => defined({ signal: signal.fires(history) }) }),
  };
  return inVariant(test, variant);
}

/** That variant of the test's flaw. A test without variants is returned as it is. */
export function inVariant(test: Test, variant: VariantName): Test {
  const { label: _label, sabotage: _sabotage, baseline: _baseline, ...common } = test;
  if (test.flaw === undefined || !isPaired(test)) return test;
  const { switches, expect, sabotage } = test.flaw;
  // Without its sabotage, it is an ordinary test of the user's.
  const fixed: Test = { ...common, ...(!sabotage && { label: 'fixed' }), settings: {}, expectation: 'pass' };
  if (variant === 'fixed') return fixed;
  return {
    ...fixed,
    ...(sabotage ? { label: 'sabotaged', sabotage } : { label: 'buggy' }),
    settings: switches,
    expectation: { anomalies: expect },
    baseline: fixed,
  };
}

/** The tests of a pattern that must pass: the fixed variants of its flaws, followed by its controls. */
export const testsOf = ({ flaws = [], controls = [] }: FailurePattern): readonly Test[] =>
  [...flaws, ...controls].map((definition) => testOf(definition));

export function kindOfPattern({ contract, flaws = [], controls = [] }: FailurePattern): PatternKind {
  if (contract !== undefined) return 'contract';
  return [...flaws, ...controls].map(kindOfTest).find((kind) => kind !== 'load') ?? 'load';
}

/** Whether the test is one of a buggy and a fixed variant. */
export const isPaired = ({ flaw }: Test): boolean => flaw !== undefined && flaw.expect.length > 0;

/** The variant of a test, a run or a history. One that belongs to no pair must pass, as the fixed variant must. */
export const variantOf = ({ label = 'fixed' }: { readonly label?: string | undefined }): VariantName =>
  label === 'fixed' ? 'fixed' : 'buggy';

/** The tests that `--variant` selects under this name, buggy first. */
export function variantsOf(test: Test, wanted: 'both' | VariantName): readonly Test[] {
  if (!isPaired(test)) return [test];
  return (wanted === 'both' ? (['buggy', 'fixed'] as const) : [wanted]).map((variant) => inVariant(test, variant));
}

/** How messages tell a test from the other one of its pair. */
export function variantLabel(test: Test): string | undefined {
  if (test.flaw?.sabotage !== undefined) return mustPass(test) ? 'without sabotage' : 'with sabotage';
  return isPaired(test) ? `${test.label} variant` : undefined;
}

export const withoutSignal = ({ signal: _signal, observe: _observe, ...test }: Test): Test => test;
