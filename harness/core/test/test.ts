/** A test: a scenario, the target's settings and an expectation. */
import type { Control, Pattern, Sabotage } from '../model/pattern.ts';
import type { History, VariantSettings } from '../model/types.ts';
import type { Explore } from './points.ts';

/** To pass, or to fail with one of these anomalies. */
export type Expectation = 'pass' | { readonly anomalies: readonly string[] };

/**
 * What decides the operations and faults of a run:
 * - `load`: a generator, and a fault schedule that is drawn from the seed;
 * - `steps`: the scenario's `steps`, which react to the system;
 * - `points`: the test's `explore`, which tries one point at a time.
 */
export type TestKind = 'load' | 'steps' | 'points';

export interface Test extends Control {
  readonly kind: TestKind;
  /** Tells it from another test of the same name. */
  readonly label?: string;
  /** The settings that differ from the target's reference and from the scenario's. */
  readonly settings: VariantSettings;
  /** The names of the settings that no seed may vary. */
  readonly pinned?: readonly string[];
  readonly expectation: Expectation;
  /** The anomalies that its scenario was written to show. A run that could show none of them proves nothing. */
  readonly aimsAt?: readonly string[];
  /** A test that a shrunk failure of this one must still pass. */
  readonly baseline?: Test;
  /** The clients report wrong results. Any anomaly then meets the expectation. */
  readonly sabotage?: Sabotage;
  /** Plans and tries the points of a test of that kind. */
  readonly explore?: Explore;
  /** Returns further fields for the result of a run. */
  observe?(history: History): object;
}

/** What a pattern lists as a control. */
export type TestDefinition = Control & Pick<Test, 'explore'>;

export const testOfControl = (control: TestDefinition): Test => ({
  ...control,
  kind: kindOfTest(control),
  settings: {},
  expectation: 'pass',
});

export function kindOfTest({ scenario, explore }: TestDefinition): TestKind {
  if (explore !== undefined) return 'points';
  // A stored result may lack the scenario.
  return scenario?.steps === undefined ? 'load' : 'steps';
}

export const mustPass = ({ expectation }: Test): boolean => expectation === 'pass';

/** Whether the test is meant to fail with this anomaly. */
export const expects = ({ expectation, sabotage }: Test, anomaly: string): boolean =>
  expectation !== 'pass' && (sabotage !== undefined || expectation.anomalies.includes(anomaly));

/** What the files of its runs are called after the test's name. */
export const fileLabelOf = ({ label = 'run' }: Test): string => label;

/** Whether the test goes on for as long as the user asks, with `--duration` or `--search`. */
export const isOpenEnded = ({ scenario }: Control): boolean => scenario.steps?.isOpenEnded === true;

/** Whether it is a contract's pattern that was planned for the nodes of `--nodes`. */
export const isResized = ({ contract, controls = [] }: Pattern): boolean =>
  contract !== undefined && controls.some(({ scenario }) => scenario.nodes !== undefined);
