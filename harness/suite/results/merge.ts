/**
 * The parts of a suite that ran on several machines, put together: the same findings as from one machine that had done it all.
 *
 * Nothing is judged anew. The runs of each flaw are counted together, and the finding is concluded from them as it always is.
 */

import {
  type Acquitted,
  type Coverage,
  type Finding,
  type FlawFinding,
  leastServed,
  type Searched,
  type SuiteResult,
  shardText,
  worstStatus,
} from '../../core/model/finding.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { flawsOf } from '../../run/run-config.ts';
import { addMarks } from '../search/coverage.ts';
import { doneByOthers } from '../shard.ts';
import { inSeedOrder } from '../workers/task.ts';
import { type FlawRuns, findingOfFlaw, shownOf } from './flaw-finding.ts';
import { progressKey } from './progress.ts';

type Part = SuiteResult & Required<Pick<SuiteResult, 'shard' | 'asked'>>;

export interface MergeOptions {
  readonly id: string;
  /** What is known of parts that did not end, by their index: a sentence each. */
  readonly unfinished?: ReadonlyMap<number, string>;
}

/**
 * @param parts in any order; at least one
 * @throws HarnessError where they are not of one suite
 */
export function mergeShards(parts: readonly SuiteResult[], { id, unfinished }: MergeOptions): SuiteResult {
  const sorted = parts.map(asPart).toSorted((a, b) => a.shard.index - b.shard.index);
  const first = sorted[0] as Part;
  for (const part of sorted) refuseStranger(first, part);
  const there = new Set(sorted.map(({ shard }) => shard.index));
  const missing = Array.from({ length: first.shard.of }, (_, place) => place + 1)
    .filter((index) => !there.has(index))
    .map((index) => unfinished?.get(index) ?? `shard ${shardText({ index, of: first.shard.of })} is missing`);
  const { shard: _, ...suite } = first;
  const coverage = coverageOf(sorted);
  return {
    ...suite,
    id,
    findings: first.findings.map((finding) => mergeFinding(finding.pattern.id, sorted, missing)),
    ...(coverage.length === 0 ? {} : { coverage }),
    milliseconds: Math.max(...sorted.map(({ milliseconds }) => milliseconds)),
    interrupted: sorted.some(({ interrupted }) => interrupted),
    ...(missing.length === 0 ? {} : { missing }),
  };
}

function asPart(suite: SuiteResult): Part {
  const { shard, asked } = suite;
  if (shard !== undefined && asked !== undefined) return { ...suite, shard, asked };
  throw new HarnessError({
    code: 'bad-input',
    message: `The run ${suite.id} is no part of a suite: it was not made with --shard.`,
    hint: 'Give the folders of runs that were.',
  });
}

/** What decides the runs has to be the same for all of them. */
function refuseStranger(first: Part, part: Part): void {
  const kinds: Readonly<Record<string, (one: Part) => unknown>> = {
    version: ({ version }) => version,
    world: ({ world }) => world,
    'base seed': ({ baseSeed }) => baseSeed,
    'number of seeds': ({ seeds }) => seeds,
    'number of shards': ({ shard }) => shard.of,
    patterns: ({ findings }) => findings.map(({ pattern }) => pattern.id),
    circumstances: ({ asked }) => asked,
  };
  const kind = Object.keys(kinds).find(
    (name) => JSON.stringify(kinds[name]?.(first)) !== JSON.stringify(kinds[name]?.(part)),
  );
  if (kind === undefined) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `The runs ${first.id} and ${part.id} are not of one suite: they differ in their ${kind}.`,
    hint: 'Give each shard the same --seed and the same settings, and merge only those.',
  });
}

function mergeFinding(pattern: string, parts: readonly Part[], missing: readonly string[]): Finding {
  const all = parts.flatMap((part) =>
    part.findings.filter((finding) => finding.pattern.id === pattern).map((finding) => ({ part, finding })),
  );
  const first = (all.find(({ finding }) => finding.skipped !== doneByOthers) ?? all[0])?.finding as Finding;
  const flaws = flawsOf(first.pattern).flatMap((flaw): FlawFinding[] => {
    const found = all.flatMap(({ part, finding }) =>
      finding.flaws.filter(({ flaw: { name } }) => name === flaw.name).map((its) => ({ part, its })),
    );
    if (found.length > 0) return [mergeFlaw(found, missing)];
    const planned = parts.some(({ shard }) => shard.elsewhere.includes(progressKey(pattern, flaw.name)));
    return planned ? [{ ...notRun, flaw, because: `it was not tried: ${missing.join(', ')}` }] : [];
  });
  if (flaws.length === 0) return first;
  const { skipped: _, ...finding } = first;
  return {
    ...finding,
    status: worstStatus(flaws.map(({ status }) => status)),
    flaws,
    milliseconds: all.reduce((sum, { finding: { milliseconds } }) => sum + milliseconds, 0),
  };
}

const notRun: Omit<FlawFinding, 'flaw' | 'because'> = {
  status: 'unknown',
  ...{ flawedTried: 0, fixedTried: 0, fixedConvicted: [], fixedUnknown: 0, operations: 0, faults: 0 },
};

interface PartOfFlaw {
  readonly part: Part;
  readonly its: FlawFinding;
}

function mergeFlaw(found: readonly PartOfFlaw[], missing: readonly string[]): FlawFinding {
  const { part: suite, its: first } = found[0] as PartOfFlaw;
  const { world, baseSeed, seeds, asked } = suite;
  const evidence = found.flatMap(({ its }) => its.evidence ?? []);
  // One of them alone has searched.
  const searched = evidence.reduce<Searched>((all, one) => (one.searched.tried > 0 ? one.searched : all), nothing);
  const acquitted = evidence.map((one) => one.acquitted).reduce((a, b) => sumOf(a, b, baseSeed));
  const home = found.find(({ its }) => its.flawed !== undefined)?.its;
  const wanted = world === 'sim' ? acquitted.convicted[0] : shownOf(acquitted);
  const shown = found.find(({ its }) => wanted !== undefined && its.fixed?.seed === wanted.seed)?.its ?? home;
  const fixed = shown?.fixed ?? found.find(({ its }) => its.fixed !== undefined)?.its.fixed;
  // Each begins with its seed, and one machine alone would have come by the first.
  const crashed = evidence.flatMap((one) => one.crashed ?? []).toSorted()[0];
  const runs: FlawRuns = {
    ...{ searched, acquitted, interrupted: evidence.some(({ interrupted }) => interrupted) },
    ...defined({ flawed: home?.flawed, shrunk: home?.shrunk, fixed, crashed }),
    ...defined({ resolved: home?.resolved, claims: home?.claims }),
  };
  const circumstances = { flaw: first.flaw, world, baseSeed, seeds, guided: asked.guided, overrides: asked.overrides };
  // The one that has searched has seeds of the fixed variant too, unless that was not wanted.
  const isWhole = acquitted.tried >= seeds || (searched.tried > 0 && acquitted.tried === 0);
  return findingOfFlaw(runs, circumstances, missing.length === 0 || isWhole ? undefined : missing.join(', '));
}

const nothing = { tried: 0, operations: 0, faults: 0 };

const sumOf = (a: Acquitted, b: Acquitted, baseSeed: number): Acquitted => ({
  tried: a.tried + b.tried,
  operations: a.operations + b.operations,
  faults: a.faults + b.faults,
  convicted: inSeedOrder(baseSeed, [...a.convicted, ...b.convicted]),
  unknown: inSeedOrder(baseSeed, [...a.unknown, ...b.unknown]),
  alarmed: inSeedOrder(baseSeed, [...a.alarmed, ...b.alarmed]),
  ...defined({ leastServed: leastServed([a.leastServed, b.leastServed]) }),
  marks: addMarks(a.marks, b.marks),
});

/** Each part has counted its own runs. */
function coverageOf(parts: readonly Part[]): Coverage[] {
  const all = parts.flatMap(({ coverage = [] }) => coverage);
  return [...new Set(all.map(({ target }) => target))].map((target) => {
    const its = all.filter((one) => one.target === target).flatMap(({ marks }) => marks);
    const names = [...new Set(its.map(({ name }) => name))];
    return {
      target,
      marks: names.map((name) => {
        const same = its.filter((mark) => mark.name === name);
        return { name, wanted: same[0]?.wanted ?? 0, runs: same.reduce((sum, { runs }) => sum + runs, 0) };
      }),
    };
  });
}
