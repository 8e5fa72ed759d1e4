/**
 * A test: a scenario, the target's settings and an expectation. A user's test must pass. A flaw of a pattern is two tests of one
 * name: the buggy variant, which must fail, and the fixed variant, which must pass.
 */
import type { Control, FailurePattern, Flaw, Sabotage, Signal } from '../model/pattern.ts';
import type { VariantSettings } from '../model/types.ts';
import { defined } from '../util/defined.ts';
import type { Explore } from './points.ts';

/** `flawed` is the buggy variant. */
export type VariantName = 'flawed' | 'fixed';

/** To pass, or to fail with one of these anomalies. */
export type Expectation = 'pass' | { readonly anomalies: readonly string[] };

/**
 * What decides the operations and faults of a run:
 * - `load`: a generator, and a fault schedule that is drawn from the seed;
 * - `steps`: the scenario's `steps`, which react to the system;
 * - `points`: the test's `explore`, which tries one point at a time.
 */
type TestKind = 'load' | 'steps' | 'points';

/** The kind of a pattern's tests. Those of a `contract` have steps, and are the scenarios of a service's `implements`. */
export type PatternKind = TestKind | 'contract';

export interface Test extends Control {
  readonly kind: TestKind;
  /** The settings that differ from the target's reference and from the scenario's. */
  readonly settings: VariantSettings;
  readonly expectation: Expectation;
  /** An alert that must fire if the test is expected to fail, and must not otherwise. */
  readonly signal?: Signal;
  /** The clients report wrong results. Any anomaly then meets the expectation. */
  readonly sabotage?: Sabotage;
  /** Plans and tries the points of a test of that kind. */
  readonly explore?: Explore;
  /** The flaw that this test is a variant of. */
  readonly flaw?: Flaw;
}

/** What a pattern lists as a control. */
export type TestDefinition = Control & Pick<Test, 'explore'>;

/** A flaw that expects no anomaly has only its fixed variant. */
export function testOf(definition: TestDefinition | Flaw, variant: VariantName = 'fixed'): Test {
  const kind = kindOf(definition);
  if (!('expect' in definition)) return { ...definition, kind, settings: {}, expectation: 'pass' };
  const { name, about, scenario, inDocker, signal, switches, expect, sabotage } = definition;
  const both = { kind, name, about, scenario, ...defined({ inDocker, signal }), flaw: definition };
  return variant === 'fixed' || expect.length === 0
    ? { ...both, settings: {}, expectation: 'pass' }
    : { ...both, settings: switches, expectation: { anomalies: expect }, ...defined({ sabotage }) };
}

function kindOf({ scenario, explore }: TestDefinition): TestKind {
  if (explore !== undefined) return 'points';
  // A stored result may lack the scenario.
  return scenario?.steps === undefined ? 'load' : 'steps';
}

/** The tests of a pattern that must pass: the fixed variants of its flaws, followed by its controls. */
export const testsOf = ({ flaws, controls = [] }: FailurePattern): readonly Test[] =>
  [...flaws, ...controls].map((definition) => testOf(definition));

export function kindOfPattern({ contract, flaws, controls = [] }: FailurePattern): PatternKind {
  if (contract !== undefined) return 'contract';
  return [...flaws, ...controls].map(kindOf).find((kind) => kind !== 'load') ?? 'load';
}

export const mustPass = ({ expectation }: Test): boolean => expectation === 'pass';

/** Whether the test is one of a buggy and a fixed variant. */
export const isPaired = ({ flaw }: Test): boolean => flaw !== undefined && flaw.expect.length > 0;

/** That variant of the test's flaw. A test without variants is returned as it is. */
export const inVariant = (test: Test, variant: VariantName): Test =>
  test.flaw === undefined ? test : testOf(test.flaw, variant);

/** Histories and the names of their files call every test that must pass `fixed`. */
export const variantOf = (test: Test): VariantName => (mustPass(test) ? 'fixed' : 'flawed');

/** The tests that `--variant` selects under this name, buggy first. */
export function variantsOf(test: Test, wanted: 'both' | VariantName): readonly Test[] {
  if (!isPaired(test)) return [test];
  return (wanted === 'both' ? (['flawed', 'fixed'] as const) : [wanted]).map((variant) => inVariant(test, variant));
}

/** Whether the test is meant to fail with this anomaly. */
export const expects = ({ expectation, sabotage }: Test, anomaly: string): boolean =>
  expectation !== 'pass' && (sabotage !== undefined || expectation.anomalies.includes(anomaly));

/** How messages tell a test from the other one of its pair. */
export function variantLabel(test: Test): string | undefined {
  if (test.flaw?.sabotage !== undefined) return mustPass(test) ? 'without sabotage' : 'with sabotage';
  return isPaired(test) ? `${mustPass(test) ? 'fixed' : 'buggy'} variant` : undefined;
}

export function withoutSignal({ signal: _, ...test }: Test): Test {
  if (test.flaw === undefined) return test;
  const { signal: __, ...flaw } = test.flaw;
  return { ...test, flaw };
}

/** Whether the test goes on for as long as the user asks, with `--duration` or `--search`. */
export const isOpenEnded = ({ scenario }: Control): boolean => scenario.steps?.isOpenEnded === true;

/** Whether it is a contract's pattern that was planned for the nodes of `--nodes`. */
export const isResized = ({ contract, controls = [] }: FailurePattern): boolean =>
  contract !== undefined && controls.some(({ scenario }) => scenario.nodes !== undefined);
