/** Compares the speed of the search on the control with that of another checkout. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { takeoversOf } from '../../checkers/coordination/leadership.ts';
import { injectedFaults } from '../../harness/core/measure/phases.ts';
import type { History } from '../../harness/core/model/types.ts';
import { readHistory } from '../../harness/histories/store.ts';
import { root } from '../../test/testing/program.ts';
import { runCommand } from './command.ts';

interface PerMinute {
  readonly leaderChanges: number;
  readonly cpuSeconds: number;
}

export async function compare(built: string, baseline: string, seed: string, time: string): Promise<void> {
  // Outside this checkout, the config imports the pitchpole that runs it.
  const project = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
  const generated = ['run', 'service/generated', '--seed', seed];
  try {
    for (const name of ['app', 'pitchpole.config.ts'])
      cpSync(join(built, name), join(project, name), { recursive: true });
    const before = await measureContainers(project, baseline, [...generated, '--duration', time]);
    const now = await measureContainers(project, root, [...generated, '--duration', time]);
    console.log(
      `  The controller takes ${(now.cpuSeconds / before.cpuSeconds).toFixed(2)} times the baseline's CPU time.`,
    );
    const changes = await measureSimulator(project, [...generated, '--world', 'sim', '--search', time]);
    const ratio = (changes / before.leaderChanges).toFixed(1);
    console.log(
      `  The simulator makes ${Math.round(changes)} leader changes per real minute, ${ratio} times the baseline's.`,
    );
  } finally {
    rmSync(project, { recursive: true });
  }
}

/** Prints and returns the figures per minute of the history. The CPU time is that of the whole command, without the containers. */
async function measureContainers(project: string, checkout: string, words: readonly string[]): Promise<PerMinute> {
  const usage = join(project, 'usage.txt');
  const cli = ['time', '-f', '%U %S', '-o', usage, process.execPath, join(checkout, 'dist/cli/main.js')] as const;
  const { scenario, folder, log } = await runCommand({ project, name: 'control', words, cli });
  if (scenario?.outcome !== 'PASS') throw new Error(`The control did not pass. See ${log}.`);
  const { history } = readHistory(join(folder, String(scenario.shown?.file)));
  const minutes = history.endedAt / 60e9;
  const [user = 0, system = 0] = readFileSync(usage, 'utf8').split(' ').map(Number);
  const [leaderChanges, cpuSeconds] = [takeoversOf(history).length / minutes, (user + system) / minutes];
  const rates = `${leaderChanges.toFixed(1)} leader changes and ${cpuSeconds.toFixed(1)} CPU seconds a minute`;
  console.log(`  ${checkout} on containers: ${rates}; ${describePartitions(history)}.`);
  return { leaderChanges, cpuSeconds };
}

function describePartitions(history: History): string {
  const delays = injectedFaults(history)
    .filter(({ nemesis }) => nemesis === 'partition')
    .flatMap(({ from, confirmedAt }) => (confirmedAt === undefined ? [] : (confirmedAt - from) / 1e6))
    .sort((a, b) => a - b);
  const median = delays[delays.length >> 1];
  if (median === undefined) return 'no partition was timed';
  return `a partition was in place within ${Math.round(median)} ms (median of ${delays.length})`;
}

/** Resolves to the leader changes per real minute. */
async function measureSimulator(project: string, words: readonly string[]): Promise<number> {
  const { scenario, log } = await runCommand({ project, name: 'control', words });
  if (scenario?.outcome !== 'PASS' || scenario.search === undefined)
    throw new Error(`The control did not pass. See ${log}.`);
  const { coverage, milliseconds } = scenario.search;
  return Number(coverage.counts.seen?.leaderChanges) / (milliseconds / 60_000);
}
