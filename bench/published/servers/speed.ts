/** Plays the same rounds on a server in the simulator, in that of another checkout, and on containers. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { median, sumBy } from 'es-toolkit';
import { episodeNote } from '#harness/core/search/round';
import { assert } from '#harness/core/util/errors';
import { connectEngine, ownerLabel, partLabel } from '#harness/worlds/docker/engine/engine';
import type { TestResult } from '#targets/catalogue/results';
import { geometricMean, openTable } from '../../shared/table.ts';
import { resultIn } from './measure.ts';
import { type Prepared, prepare } from './prepare.ts';

export interface SpeedOptions {
  readonly against?: string | undefined;
  readonly seed: string;
  readonly seeds: string;
  readonly runs: string;
  readonly world?: string | undefined;
}

/** All in seconds of CPU time, for one trial. */
interface Simulated {
  readonly trial: number;
  readonly start: number;
  /** Of the servers' processes, with the part of our kernel that runs in them. */
  readonly servers: number;
  readonly faults: number;
}

interface OnContainers {
  /** The CPU seconds of its containers before the first round. */
  readonly start: number;
  readonly faultsPerMinute: number;
}

const head = [
  ...['server', 'trial (s)', 'other checkout', 'times cheaper', 'in the worst run', "servers' share"],
  ...['start (s)', 'a later one', 'on containers', 'faults per minute', 'on containers', 'times as many'],
];

export async function compareSpeeds(names: readonly string[], options: SpeedOptions): Promise<void> {
  const print = openTable(head, [Math.max(...names.map(({ length }) => length))]);
  const ratios = { toCheckout: [] as number[], toContainers: [] as number[] };
  for (const name of names) {
    const server = await prepare(name);
    const pairs = await simulatedPairs(server, options);
    const real = options.world === 'sim' ? undefined : await onContainers(server, options);
    const later = real && (await laterStart(server, options));
    const middle = (field: keyof Simulated): number => median(pairs.map(({ own }) => own[field]));
    const gains = pairs.flatMap(({ own, other }) => (other === undefined ? [] : other.trial / own.trial));
    const perMinute = (60 * middle('faults')) / middle('trial');
    const ofCheckout = [median(pairs.flatMap(({ other }) => other?.trial ?? [])), median(gains), Math.min(...gains)];
    const lead = real && perMinute / real.faultsPerMinute;
    const figures = [middle('trial'), ...ofCheckout, middle('servers') / middle('trial'), middle('start')];
    print([name, ...[...figures, later, real?.start, perMinute, real?.faultsPerMinute, lead].map(cellOf)]);
    if (gains.length > 0) ratios.toCheckout.push(median(gains));
    if (lead !== undefined) ratios.toContainers.push(lead);
  }
  const [cheaper, more] = Object.values(ratios).map((all) => cellOf(geometricMean(all)));
  console.log(
    `Geometric means: ${cheaper} times cheaper than the other checkout, and ${more} times the faults of containers.`,
  );
}

const cellOf = (value: number | undefined): string => (Number.isFinite(value) ? (value as number).toFixed(2) : '–');

/** The checkouts take turns, so that a change of the machine's load hits both. */
async function simulatedPairs(
  server: Prepared,
  options: SpeedOptions,
): Promise<{ own: Simulated; other?: Simulated }[]> {
  const pairs = [];
  for (let run = 0; run < Number(options.runs); run++) {
    const other = options.against === undefined ? {} : { other: await simulated(server, options, options.against) };
    pairs.push({ ...other, own: await simulated(server, options) });
  }
  return pairs;
}

/** The mean of a worker's second and third start. Their code is compiled, and they reuse the files of the first. */
async function laterStart(server: Prepared, options: SpeedOptions): Promise<number> {
  const first = await simulated(server, { ...options, seed: '1', seeds: '1' });
  const three = await simulated(server, { ...options, seed: '1', seeds: '3' });
  return (3 * three.start - first.start) / 2;
}

function stepsFileOf({ root, pattern }: Prepared): string {
  const file = join(root, 'rounds.steps.yaml');
  writeFileSync(file, `test: ${pattern}\n${readFileSync(new URL('./rounds.yaml', import.meta.url), 'utf8')}`);
  return file;
}

/** It counts all that follows the first line of the output, which comes after the survey of a built-in system. */
async function simulated(server: Prepared, { seed, seeds }: SpeedOptions, checkout?: string): Promise<Simulated> {
  let before = { own: Number.NaN, children: Number.NaN };
  const words = ['run', stepsFileOf(server), '-w', 'sim', '--seed', seed, '--seeds', seeds, '--workers', '1'];
  const { out, folder } = await server.pitchpole(words, {
    ...(checkout !== undefined && { checkout }),
    nodeFlags: ['--import', import.meta.resolve('./usage.mjs')],
    async watch(child) {
      await Promise.race([once(child.stdout as Readable, 'data'), once(child, 'exit')]);
      if (child.exitCode === null) before = secondsIn(readFileSync(`/proc/${child.pid}/stat`, 'utf8'));
    },
  });
  const { search, faults } = completeResultIn(folder);
  const after = secondsIn(out.trimEnd().split('\n').at(-1) ?? '');
  // The trial that the report shows is executed once more.
  const executions = search.trials + 1;
  const servers = (after.children - before.children) / executions;
  return {
    trial: servers + (after.own - before.own) / executions,
    start: (search.time?.starts ?? Number.NaN) / 1000 / search.trials,
    servers,
    faults: faults / search.trials,
  };
}

/** @param status the line of `/proc/PID/stat` */
function secondsIn(status: string): { own: number; children: number } {
  const fields = status.slice(status.lastIndexOf(')')).split(' ');
  const [user = 0, system = 0, childUser = 0, childSystem = 0] = fields.slice(12, 16).map(Number);
  return { own: (user + system) / 100, children: (childUser + childSystem) / 100 };
}

/** A trial that fails ends early, and would look cheap. */
function completeResultIn(folder: string): TestResult & Required<Pick<TestResult, 'search'>> {
  const result = resultIn(folder);
  assert(result?.search !== undefined && result.outcome === 'PASS', `not all trials have passed. See ${folder}`);
  return { ...result, search: result.search };
}

async function onContainers(server: Prepared, { seed }: SpeedOptions): Promise<OnContainers> {
  let start = Number.NaN;
  const { folder } = await server.pitchpole(
    ['run', stepsFileOf(server), '-w', 'docker', '--seed', seed, '--seeds', '1'],
    {
      async watch(child, results) {
        while (child.exitCode === null && !hasBegunRounds(results)) await pause(100);
        start = await containerSecondsOf(child);
      },
    },
  );
  const { search, faults } = completeResultIn(folder);
  return { start, faultsPerMinute: (60_000 * faults) / search.milliseconds };
}

/** On containers, a history is written while its run goes on. */
const hasBegunRounds = (folder: string): boolean =>
  globSync(join(folder, '*/*.jsonl')).some((file) => readFileSync(file, 'utf8').includes(`"name":"${episodeNote}"`));

async function containerSecondsOf({ pid }: ChildProcess): Promise<number> {
  const engine = connectEngine();
  const running = await engine.listContainers();
  const servers = running.filter(
    ({ Labels }) => Labels[ownerLabel]?.split(':')[1] === `${pid}` && Labels[partLabel] !== 'agent',
  );
  const usages = await Promise.all(
    servers.map(({ Id }) => engine.getContainer(Id).stats({ stream: false, 'one-shot': true })),
  );
  return sumBy(usages, ({ cpu_stats }) => cpu_stats.cpu_usage.total_usage / 1e9);
}
