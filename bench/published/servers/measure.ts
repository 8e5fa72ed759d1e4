/** The measurements of `bench/servers.ts`. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { latestRun } from '#harness/histories/store';
import { readSuite } from '#targets/catalogue/read-suite';
import type { TestResult } from '#targets/catalogue/results';
import type { Prepared } from './prepare.ts';

type Options = Readonly<Record<'time' | 'seed' | 'workers' | 'world', string>>;

interface Measured {
  readonly text: string;
  readonly isRight: boolean;
}

export function resultIn(folder: string): TestResult | undefined {
  const run = latestRun(folder);
  return run === undefined ? undefined : readSuite(join(folder, run)).findings[0]?.tests[0];
}

export async function search(
  { pitchpole, pattern, fails }: Prepared,
  { time, seed, workers, world }: Options,
): Promise<Measured> {
  const lanes = world === 'sim' ? ['--workers', workers] : [];
  const { code, folder } = await pitchpole([
    'run',
    pattern,
    '-w',
    world,
    '--search',
    time,
    '--keep-going',
    '--seed',
    seed,
    ...lanes,
  ]);
  const { outcome = `exit code ${code}`, search: totals } = resultIn(folder) ?? {};
  if (totals === undefined) return { text: `${outcome}. See ${folder}.`, isRight: false };
  const { trials, inconclusive, milliseconds, coverage, failures, caveats = [] } = totals;
  // The trial of a proxy has no rounds, and counts as one.
  const rounds = Object.values(coverage.counts.rounds ?? { trials }).reduce((sum, count) => sum + count, 0);
  const perMinute = (count: number): string => ((count * 60_000) / milliseconds).toFixed(1);
  const facts = [
    `${outcome}: ${trials} trials (${inconclusive} without a verdict) and ${rounds} rounds`,
    `per minute ${perMinute(trials)} trials, ${perMinute(rounds)} rounds and ${perMinute(totals.successes)} operations`,
    ...failures.map(({ anomaly, trials: count }) => `${count} with ${anomaly}`),
    ...caveats,
  ];
  const isRight = (code === 0 || code === 1) && failures.every(({ anomaly }) => fails?.test(anomaly));
  return { text: `${facts.join('; ')}. See ${folder}.`, isRight };
}

/** From the first seed on. At least one of them reuses a first start, and from seed 1 on, another starts cold. */
const repeatedSeeds = [0, 3, 6];

export async function repeat({ pitchpole, pattern }: Prepared, options: Options): Promise<Measured> {
  const differing: number[] = [];
  for (const seed of repeatedSeeds.map((distance) => Number(options.seed) + distance)) {
    // This executes one trial twice in one process.
    const oneTrial = ['--search', '1ms', '--duration', '10s', '--workers', '1', '--shrink-for', '0'];
    const { folder } = await pitchpole(['run', pattern, '-w', 'sim', '--seed', String(seed), ...oneTrial]);
    const { hash, unrepeatable, file = '' } = resultIn(folder)?.shown ?? {};
    const history = join(folder, latestRun(folder) ?? '', file);
    const { out } = await besideBusyProcesses(() => pitchpole(['replay', history, '--json']));
    if (hash === undefined || unrepeatable !== undefined || !out.includes(`"${hash}"`)) differing.push(seed);
  }
  const text = `${repeatedSeeds.length - differing.length} of ${repeatedSeeds.length} seeds repeat`;
  return {
    text: differing.length === 0 ? text : `${text}, but not ${differing.join(', ')}`,
    isRight: differing.length === 0,
  };
}

async function besideBusyProcesses<T>(work: () => Promise<T>): Promise<T> {
  // Each ends by itself when its input is closed, also after `kill -9`.
  const loop = "process.stdin.on('end', process.exit).resume(); (function spin() { setImmediate(spin); })();";
  const busy = [1, 2].map(() => spawn(process.execPath, ['-e', loop], { stdio: ['pipe', 'ignore', 'ignore'] }));
  return work().finally(() => {
    for (const child of busy) child.kill();
  });
}
