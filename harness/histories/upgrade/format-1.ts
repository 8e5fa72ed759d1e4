/**
 * The results that 0.13.0 and earlier releases stored. They describe every test as a flaw with a buggy and a fixed variant.
 * These types have only what format 2 stores in another way.
 */
import { z } from 'zod';
import type * as current from '../../core/model/finding.ts';
import type { Control, FaultPlan, Sabotage } from '../../core/model/pattern.ts';
import type { Changes, ScheduledFault, VariantSettings } from '../../core/model/types.ts';
import type { Sweep } from '../../core/test/points.ts';
import { pattern, run, suite, test } from '../result-schema.ts';

const statuses = ['reproduced', 'not-reproduced', 'regressed', 'unknown', 'crashed'] as const;
export type Status = (typeof statuses)[number];

export type Variant = 'flawed' | 'fixed';

export interface Run extends current.RunResult {
  readonly bred?: readonly ScheduledFault[];
  readonly toldBy?: string;
}

export interface RunId {
  readonly variant: Variant;
  readonly seed: number;
}

/** A control has no switches and expects no anomaly. */
export interface Flaw extends Control {
  readonly switches?: VariantSettings;
  readonly expect?: readonly string[];
  readonly signal?: object;
  readonly sabotage?: Sabotage;
  readonly documentation?: object;
}

export interface FixedRuns extends Omit<current.Verified, 'failed' | 'inconclusive'> {
  readonly convicted: readonly Run[];
  readonly unknown: readonly Run[];
  readonly alarmed: readonly Run[];
  readonly marks?: object;
  readonly faultPairs?: readonly string[];
}

export interface Evidence {
  readonly searched: current.RunTotals & Partial<Readonly<Record<'found' | 'silent' | 'other' | 'last', Run>>>;
  readonly acquitted: FixedRuns;
  readonly paired?: Run;
  readonly crashed?: string;
  readonly crashedIn?: RunId;
  readonly interrupted: boolean;
}

export interface FlawFinding
  extends Pick<current.TestResult, 'because' | 'operations' | 'faults' | 'shrunk' | 'search'> {
  readonly flaw: Flaw;
  readonly status: Status;
  readonly decisiveRun?: RunId;
  readonly flawed?: Run;
  readonly flawedTried: number;
  readonly resolved?: { readonly run: Run };
  readonly fixed?: Run;
  readonly fixedTried: number;
  readonly fixedConvicted: readonly number[];
  readonly fixedUnknown: number;
  readonly sweep?: Sweep & { readonly runs: readonly Run[] };
  readonly stability?: { readonly fields: Partial<Readonly<Record<Variant, object>>> };
  readonly evidence?: Evidence;
}

export interface Finding extends Omit<current.Finding, 'outcome' | 'tests'> {
  readonly status: Status;
  readonly flaws: readonly FlawFinding[];
}

export interface Asked extends Pick<current.Asked, 'search'> {
  readonly twins: 'both' | Variant;
  readonly guided: boolean;
  readonly overrides: Changes & { readonly nemesis?: string; readonly weather?: readonly FaultPlan[] };
}

export interface SuiteResult extends Omit<current.SuiteResult, 'pitchpole' | 'findings' | 'asked'> {
  readonly findings: readonly Finding[];
  readonly asked?: Asked;
}

/** Format 1 has no number. */
export const isFormat1 = (result: unknown): result is SuiteResult => !('pitchpole' in Object(result));

const status = z.enum(statuses);
export const format1Schema = suite.extend({
  findings: z.array(
    z.looseObject({
      pattern,
      target: z.string(),
      status,
      flaws: z.array(
        z.looseObject({ flaw: test, status, because: z.string(), flawed: run.optional(), fixed: run.optional() }),
      ),
    }),
  ),
});
