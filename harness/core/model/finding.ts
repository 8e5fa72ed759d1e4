/**
 * What a suite says of a pattern: not one verdict but the pair. The flawed variant must be convicted of the expected
 * anomaly and the fixed one acquitted; the finding decides the exit code.
 */

import { seedText } from '../util/random.ts';
import type { StabilityMap } from './stability.ts';
import type { FailurePattern, FaultPlan, Flaw } from './target.ts';
import type { Changes, History, Nanos, NodeId, ScheduledFault, VariantSettings, WorldKind } from './types.ts';
import { together, type Validity, type Verdict, worst } from './verdict.ts';

export type FindingStatus = 'reproduced' | 'not-reproduced' | 'regressed' | 'unknown' | 'crashed';

/** Identifies a run of a flaw. */
export interface RunId {
  readonly variant: 'flawed' | 'fixed';
  readonly seed: number;
}

/** One run, judged. */
export interface RunResult {
  readonly seed: number;
  readonly variant: VariantSettings;
  readonly valid: Validity;
  readonly verdicts: readonly Verdict[];
  /** Names of the anomalies, without repetition, sorted. */
  readonly anomalies: readonly string[];
  readonly signal?: { readonly at: Nanos; readonly because: string };
  readonly operations: number;
  /** Which share of the load's operations succeeded, from 0 to 1. */
  readonly served?: number;
  readonly faults: number;
  /** Why the run cannot be called valid although no checker objects: a fault that did not take effect. */
  readonly doubts: readonly string[];
  /** Why it broke no rule and proves nothing all the same: too little succeeded, or no fault was injected. `valid` is `unknown` then. */
  readonly vacuous?: string;
  /** Where the load was ended early, because it was convicted by then. */
  readonly stoppedAt?: Nanos;
  readonly hash?: string;
  /** How often the clients lied, where the flaw is that they do. */
  readonly sabotaged?: number;
  /** What the nodes marked, sorted. Simulator only. */
  readonly marks?: readonly string[];
  readonly milliseconds: number;
  /** Kept for the runs that the report shows. */
  readonly history?: History;
  /** Where the history was stored, relative to the run's folder. */
  readonly file?: string;
  /** What its nodes wrote, by their ids; files beside the history. */
  readonly logs?: Readonly<Record<NodeId, string>>;
  /** Its faults, where they were guided from those of other runs (`harness/suite/search/corpus.ts`). */
  readonly bred?: readonly ScheduledFault[];
  /** The history that tells its faults, where the seed alone does not draw them: with it, it is replayed. */
  readonly toldBy?: string;
}

/** What a run is called: its seed, and whether that alone makes it again. */
export const runName = ({ seed, bred }: Pick<RunResult, 'seed' | 'bred'>): string =>
  `${seedText(seed)}${bred === undefined ? '' : ' (guided)'}`;

/** The smallest run found that still fails as a run did. */
export interface ShrunkRun {
  /** Its run, with its history. */
  readonly run: RunResult;
  /** What the run that it came from had. */
  readonly of: { readonly operations: number; readonly faults: number; readonly nodes: number };
  readonly nodes: number;
  /** How many runs it took to find. */
  readonly runs: number;
  /** False where the time for it was up: it may be smaller still. */
  readonly finished: boolean;
  /** Its futures from many of its moments on, where they were looked at: when did the failure become inevitable? */
  readonly futures?: readonly FutureMoment[];
}

/** Of `of` futures that part from the run at `at`, so many fail with the same anomaly. */
export interface FutureMoment {
  readonly at: Nanos;
  readonly failed: number;
  readonly of: number;
}

/** The first moment from which on at least so great a share of all futures fails, at every later moment too. */
export function pointOfNoReturn(moments: readonly FutureMoment[], share = 0.95): Nanos | undefined {
  const last = moments.findLastIndex(({ failed, of }) => failed < share * of);
  return moments[last + 1]?.at;
}

/** What became of the flawed run when the document's resolution was applied at its signal. */
export interface ResolvedRun {
  readonly run: RunResult;
  /** When it was applied. */
  readonly at: Nanos;
  /** How long it then took until all was well; absent where it did not help. */
  readonly took?: Nanos;
  /** The same without it. */
  readonly without?: Nanos;
}

export interface ClaimFinding {
  readonly id: string;
  readonly quote: string;
  readonly status: 'confirmed' | 'refuted' | 'unknown';
  readonly measured?: string;
}

interface Runs {
  readonly tried: number;
  readonly operations: number;
  readonly faults: number;
}

/** What the runs of the flawed variant came to. */
export interface Searched extends Runs {
  /** Convicted as expected, and the signal fired where there is one. */
  readonly found?: RunResult;
  /** Convicted as expected, but the signal stayed silent. */
  readonly silent?: RunResult;
  /** Convicted, but not of what was expected. */
  readonly other?: RunResult;
  readonly last?: RunResult;
}

/** What the runs of the fixed variant came to. */
export interface Acquitted extends Runs {
  readonly convicted: readonly RunResult[];
  readonly unknown: readonly RunResult[];
  /** Acquitted, but the signal fired. */
  readonly alarmed: readonly RunResult[];
  /** `RunResult.served` of the acquitted run in which it was least: an acquittal proves as much as there was to judge. */
  readonly leastServed?: number;
  /** In how many of the runs each mark was reached. */
  readonly marks: Readonly<Record<string, number>>;
}

/** What a flaw's runs came to, on one machine or on several: a finding is concluded from it. */
export interface FlawEvidence {
  readonly searched: Searched;
  readonly acquitted: Acquitted;
  /** What broke, as a sentence. */
  readonly crashed?: string;
  readonly interrupted: boolean;
}

export interface FlawFinding {
  readonly flaw: Flaw;
  readonly status: FindingStatus;
  /** One sentence: why this status. */
  readonly because: string;
  /** The run that `because` refers to, if there is one. The printed replay command repeats it. */
  readonly decisiveRun?: RunId;
  /** The first flawed run that was convicted, else the last tried. */
  readonly flawed?: RunResult;
  /** The script of `flawed`, as small as it could be made. Simulator only. */
  readonly shrunk?: ShrunkRun;
  readonly resolved?: ResolvedRun;
  /** Of the pattern's claims, what these runs say. */
  readonly claims?: readonly ClaimFinding[];
  readonly flawedTried: number;
  /** The fixed run on the same seed as `flawed`, or the one that was convicted. */
  readonly fixed?: RunResult;
  readonly fixedTried: number;
  /** Seeds on which the fixed variant was convicted. */
  readonly fixedConvicted: readonly number[];
  readonly fixedUnknown: number;
  /** Of the runs in which the fixed variant was acquitted: the least share of operations that succeeded, from 0 to 1. */
  readonly leastServed?: number;
  readonly operations: number;
  readonly faults: number;
  /** In how many runs of the fixed variant each mark was reached. Simulator only. */
  readonly marks?: Readonly<Record<string, number>>;
  /** Where it was asked for (`pitchpole stability`). Simulator only. */
  readonly stability?: StabilityMap;
  /** In a shard: what the others' is added to. */
  readonly evidence?: FlawEvidence;
}

/** What a target's marks came to over a whole suite (`Target.marks`). */
export interface Coverage {
  readonly target: string;
  readonly marks: readonly {
    readonly name: string;
    /** Runs of the fixed variants that reached it, and how many must. */
    readonly runs: number;
    readonly wanted: number;
  }[];
}

export interface Finding {
  readonly pattern: FailurePattern;
  readonly target: string;
  readonly world: WorldKind;
  readonly status: FindingStatus;
  readonly flaws: readonly FlawFinding[];
  readonly milliseconds: number;
  /** Why the pattern was not run here at all. */
  readonly skipped?: string;
  /** It failed, which is known and no news until that day. */
  readonly accepted?: { readonly until: string; readonly because?: string };
  /** What a person changed for all of its runs, as flags: a replay needs them too. */
  readonly flags?: readonly string[];
  /** The config file that was read, which may have made the target: a replay needs it too. */
  readonly config?: string;
}

/** Which part of a suite is done here while other machines do the rest. */
export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly of: number;
}

/** What a person had asked for, beside patterns and seeds. */
export interface Asked {
  readonly twins: 'both' | 'flawed' | 'fixed';
  readonly guided: boolean;
  readonly overrides: Changes & { readonly nemesis?: string; readonly weather?: readonly FaultPlan[] };
}

/** What a whole `pitchpole run` produced. */
export interface SuiteResult {
  readonly id: string;
  readonly version: string;
  readonly world: WorldKind;
  readonly baseSeed: number;
  readonly seeds: number;
  readonly findings: readonly Finding[];
  readonly milliseconds: number;
  readonly interrupted: boolean;
  /** Of the targets that say what must be reached. Simulator only. */
  readonly coverage?: readonly Coverage[];
  /** Versions, machine, image digests, flags: for the report's last section. */
  readonly environment: Readonly<Record<string, string>>;
  /** Absent where it was no suite but a single run, such as a replay. */
  readonly asked?: Asked;
  /** Of a part: which one, and the flaws (`pattern flaw`) that others do. */
  readonly shard?: Shard & { readonly elsewhere: readonly string[] };
  /** Of merged parts: those that were not there, each as a sentence. */
  readonly missing?: readonly string[];
}

export const shardText = ({ index, of }: Shard): string => `${index}/${of}`;

/** Of several runs, or groups of them, the one that was served least; undefined where none tells. */
export function leastServed(shares: Iterable<number | undefined>): number | undefined {
  const known = [...shares].filter((share) => share !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

const severity: readonly FindingStatus[] = ['reproduced', 'unknown', 'not-reproduced', 'regressed', 'crashed'];

export function worstStatus(statuses: Iterable<FindingStatus>): FindingStatus {
  let result = 0;
  for (const status of statuses) result = Math.max(result, severity.indexOf(status));
  return severity[result] as FindingStatus;
}

/** Most runs of the fixed variant, which must hold, could not be judged: nothing is known of the flaw, and that is no pass. */
export const isUnjudged = ({ status, fixedTried, fixedUnknown, flawed }: FlawFinding): boolean =>
  status === 'unknown' &&
  (fixedTried === 0 ? flawed === undefined || flawed.valid === 'unknown' : 2 * fixedUnknown > fixedTried);

/** A run is as good as its worst verdict, and never better than `unknown` when a fault did not take effect. */
export const judge = (verdicts: readonly Verdict[], doubts: readonly string[]): Validity =>
  worst([together(verdicts), ...(doubts.length > 0 ? (['unknown'] as const) : [])]);
