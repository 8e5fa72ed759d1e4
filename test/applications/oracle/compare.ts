/** Runs generated shops in the simulator, and compares each verdict with the truth. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HarnessError, nemeses, runOnce, type Scenario, type Target } from '#api/index';
import { type Design, designOf } from './design.ts';
import { type Journal, parseJournal } from './programs/journal.ts';
import { type Notes, serviceOf } from './service.ts';
import { type Kind, rightVerdicts, truthOf, type Verdict } from './truth.ts';

export interface Comparison {
  readonly seed: number;
  readonly design: Design;
  readonly journal: Journal;
  readonly kind: Kind;
  readonly because: string;
  readonly verdict: Verdict;
  /** The reasons that pitchpole gave. */
  readonly summary: string;
}

/** The share of sound runs that are inconclusive must stay below this. */
export const inconclusiveLimit = 0.05;

export async function compare(seed: number): Promise<Comparison> {
  const design = designOf(seed);
  const notes: Notes = { attempts: [], incidents: new Set() };
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-oracle-'));
  try {
    const result = await verdictOf(serviceOf(design, notes), seed, join(folder, 'run'));
    const journal = parseJournal(readFileSync(join(folder, 'run.shop.log'), 'utf8'));
    const [kind, because] = truthOf({ ...notes, design, journal });
    return { seed, design, journal, kind, because, ...result };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export async function compareAll(count: number, firstSeed = 0): Promise<Comparison[]> {
  const all: Comparison[] = [];
  for (let index = 0; index < count; index++) all.push(await compare(firstSeed + index));
  return all;
}

export const isWrong = ({ kind, verdict }: Comparison): boolean =>
  !rightVerdicts[kind].some((right) => right === verdict);

export const explain = ({ seed, design, kind, because, verdict, summary }: Comparison): string =>
  `seed ${seed} (${design.defect ?? 'no defect'}, fault: ${design.fault}) is ${kind}: ${because}. Verdict: ${verdict}. ${summary}`;

export function inconclusiveShare(all: readonly Comparison[]): number {
  const sound = all.filter(({ kind }) => kind === 'sound');
  return sound.filter(({ verdict }) => verdict === 'inconclusive').length / Math.max(1, sound.length);
}

async function verdictOf(target: Target, seed: number, logs: string): Promise<Pick<Comparison, 'verdict' | 'summary'>> {
  const scenario = target.patterns[0]?.controls?.[0]?.scenario as Scenario;
  const workloads = Object.fromEntries((target.workloads ?? []).map((workload) => [workload.name, workload]));
  try {
    const run = await runOnce({
      target,
      scenario,
      seed,
      logs,
      settings: {},
      world: 'sim',
      registries: { workloads, nemeses },
    });
    const reasons = run.verdicts.filter(({ valid }) => valid === run.valid).map(({ summary }) => summary);
    const verdict = ({ valid: 'pass', invalid: 'fail', unknown: 'inconclusive' } as const)[run.valid];
    return { verdict, summary: [...reasons, ...run.doubts].join(' | ') };
  } catch (error) {
    if (error instanceof HarnessError) return { verdict: 'error', summary: error.message };
    throw new Error(`The run of seed ${seed} threw.`, { cause: error });
  }
}
