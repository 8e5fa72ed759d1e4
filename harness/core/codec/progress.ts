/** The progress of a simulated suite, and its translation from and to the format of `progress.json`. */
import { mapValues } from 'es-toolkit';
import type { Overrides, Searched, Shard, Verified } from '../model/finding.ts';
import type { VariantName } from '../test/test.ts';
import { defined } from '../util/defined.ts';
import {
  decodeOverrides,
  decodeRun,
  decodeVerified,
  encodeOverrides,
  encodeRun,
  encodeVerified,
  mapSearched,
} from './results.ts';
import type * as stored from './stored.ts';

interface Options {
  readonly version: string;
  readonly baseSeed: number;
  readonly seeds: number;
  /** Whether the contracts were planned for the number of nodes in `--nodes`. */
  readonly isResized?: boolean;
  readonly sabotage?: boolean;
  readonly shard?: Shard;
  /** Pattern IDs, in the order in which they run. */
  readonly patterns: readonly string[];
  /** The value of `--scenario`. */
  readonly scenario?: string;
  /** The IDs of the patterns that are run briefly (`SimOptions.brief`). */
  readonly brief?: readonly string[];
}

/** The suite's options, and each test's results so far. */
export interface SuiteState<Corpus> extends Options {
  readonly variants: 'both' | VariantName;
  readonly overrides: Overrides;
  readonly guided: boolean;
  /** By `progressKey`. The two tests of a pair share an entry. */
  readonly tests: Readonly<Record<string, TestState<Corpus>>>;
}

export interface TestState<Corpus> {
  readonly searched: Searched;
  readonly verified: Verified;
  /** The seeds that have been verified: ascending, disjoint, half-open intervals, counted from the base seed. */
  readonly done: readonly (readonly [from: number, to: number])[];
  /** The corpus of each variant in a guided search. */
  readonly corpora?: Partial<Readonly<Record<VariantName, Corpus>>>;
}

export interface StoredState<Corpus> extends Options {
  readonly twins: 'both' | VariantName;
  readonly overrides: stored.Asked['overrides'];
  readonly breed?: boolean;
  readonly flaws: Readonly<Record<string, StoredTestState<Corpus>>>;
}

interface StoredTestState<Corpus> extends Pick<TestState<Corpus>, 'done'> {
  readonly searched: stored.Searched & { readonly kind: 'search' };
  readonly acquitted: stored.FixedRuns & { readonly kind: 'acquit' };
  readonly broods?: TestState<Corpus>['corpora'];
}

export function encodeState<Corpus>(state: SuiteState<Corpus>): StoredState<Corpus> {
  const { variants, overrides, guided, tests, ...options } = state;
  const flaws = mapValues(
    tests,
    ({ searched, verified, done, corpora }): StoredTestState<Corpus> => ({
      searched: { ...mapSearched(searched, encodeRun), kind: 'search' },
      acquitted: { ...encodeVerified(verified), kind: 'acquit' },
      done,
      ...defined({ broods: corpora }),
    }),
  );
  return { ...options, twins: variants, overrides: encodeOverrides(overrides), breed: guided, flaws };
}

export function decodeState<Corpus>(state: StoredState<Corpus>): SuiteState<Corpus> {
  const { twins, overrides, breed = false, flaws, ...options } = state;
  const tests = mapValues(flaws, ({ searched, acquitted: { kind: _, ...runs }, done, broods }) => ({
    searched: mapSearched(searched, decodeRun),
    verified: decodeVerified(runs),
    done,
    ...defined({ corpora: broods }),
  }));
  return { ...options, variants: twins, overrides: decodeOverrides(overrides), guided: breed, tests };
}
