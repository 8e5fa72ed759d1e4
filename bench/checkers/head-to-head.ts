/**
 * Runs Porcupine and porcupine-ts alternately on Porcupine's test data, and reports the best warm time per file and the
 * cold-start time. Parsing is excluded for both. Our times include preprocessing and the linearization of a valid history,
 * but no counterexample.
 */
import { sum } from 'es-toolkit';
import { checkOperations } from 'pitchpole/porcupine-ts';
import { dataFolder, type Sample } from '../../harness/histories/formats/testing/data-set.ts';
import { formatMs, geometricMean, printTable } from '../shared/table.ts';
import { inFreshProcess, porcupineSamples } from './fresh-process.ts';
import { startPorcupineGo } from './porcupine-go.ts';

const RUNS = 15;
const COLD_RUNS = 3;
/** A run of microseconds is noisy, so both checkers run this many times in a row and the best time counts. */
const IN_A_ROW = 3;

interface Compared {
  readonly file: string;
  readonly operations: number;
  readonly right: boolean;
  go: number;
  ours: number;
}

/** @param program the path of the Go program; without it, only porcupine-ts is measured */
export async function headToHead(program: string | undefined): Promise<boolean> {
  const theirs = program === undefined ? undefined : startPorcupineGo(program);
  const files = porcupineSamples();
  const loaded = files.map((sample) => ({ ...sample, ...sample.load() }));
  for (const { file, group } of files) await theirs?.load(file, group === 'kv' ? 'kv' : 'jepsen', pathOf(file));
  const compared = loaded.map(
    ({ file, operations }): Compared => ({
      file,
      operations: operations.length,
      right: true,
      go: Number.POSITIVE_INFINITY,
      ours: Number.POSITIVE_INFINITY,
    }),
  );
  const rights = new Uint8Array(loaded.length).fill(1);
  for (let round = 0; round < RUNS; round++) {
    for (const [i, { file, model, operations, expected }] of loaded.entries()) {
      const measurement = compared[i] as Compared;
      for (let run = 0; run < IN_A_ROW && theirs !== undefined; run++) {
        const { ms, verdict } = await theirs.run(file);
        measurement.go = Math.min(measurement.go, ms ?? Number.POSITIVE_INFINITY);
        if (verdict !== expected) rights[i] = 0;
      }
      for (let run = 0; run < IN_A_ROW; run++) {
        const start = performance.now();
        const { verdict } = checkOperations(model, operations);
        measurement.ours = Math.min(measurement.ours, performance.now() - start);
        if (verdict !== expected) rights[i] = 0;
      }
    }
  }
  theirs?.close();
  console.log(`\nPorcupine's test histories, warm, in ms: best of ${RUNS} alternating rounds of ${IN_A_ROW} runs\n`);
  printComparison(compared, theirs !== undefined);
  await cold(program, files);
  const wrong = compared.filter((_, i) => rights[i] === 0);
  for (const { file } of wrong) console.log(`WRONG: ${file}`);
  return wrong.length === 0;
}

function printComparison(compared: readonly Compared[], hasGo: boolean): void {
  const rows = compared.map(({ file, operations, go, ours }) =>
    hasGo
      ? [short(file), `${operations}`, formatMs(go), formatMs(ours), (go / ours).toFixed(1)]
      : [short(file), `${operations}`, formatMs(ours)],
  );
  printTable(hasGo ? ['file', 'operations', 'Go', 'ours', 'Go/ours'] : ['file', 'operations', 'ours'], rows);
  console.log(`sums: ours ${formatMs(sum(compared.map(({ ours }) => ours)))} ms`);
  if (!hasGo) return;
  const ratios = compared.map(({ go, ours }) => go / ours);
  const worst = compared.reduce((a, b) => (b.go / b.ours < a.go / a.ours ? b : a));
  console.log(`      Go ${formatMs(sum(compared.map(({ go }) => go)))} ms`);
  console.log(`geometric mean of Go/ours: ${geometricMean(ratios).toFixed(2)}`);
  console.log(`worst: ${short(worst.file)} ${(worst.go / worst.ours).toFixed(2)}`);
  const slow = compared.filter(({ go, ours }) => ours > 1.2 * go);
  console.log(
    `slower than 1.2 times Go: ${slow.length === 0 ? 'none' : slow.map(({ file }) => short(file)).join(', ')}`,
  );
}

/** Times the first file and one pass over all files in fresh processes, and prints the best of each. */
async function cold(program: string | undefined, files: readonly Sample[]): Promise<void> {
  const ours = { first: [] as number[], suite: [] as number[] };
  const go = { first: [] as number[], suite: [] as number[] };
  for (let run = 0; run < COLD_RUNS; run++) {
    const { times } = (await inFreshProcess({ task: 'cold' })) as { times: number[] };
    ours.first.push(times[0] as number);
    ours.suite.push(sum(times));
    if (program === undefined) continue;
    const theirs = startPorcupineGo(program);
    for (const { file, group } of files) await theirs.load(file, group === 'kv' ? 'kv' : 'jepsen', pathOf(file));
    const runs: number[] = [];
    for (const { file } of files) runs.push((await theirs.run(file)).ms ?? Number.POSITIVE_INFINITY);
    theirs.close();
    go.first.push(runs[0] as number);
    go.suite.push(sum(runs));
  }
  const describe = ({ first, suite }: typeof ours): string =>
    `the first file ${formatMs(Math.min(...first))} ms, every file once ${formatMs(Math.min(...suite))} ms`;
  console.log(`\ncold (a fresh process, the best of ${COLD_RUNS}): ours ${describe(ours)}`);
  if (program !== undefined) console.log(`${' '.repeat(41)}Go   ${describe(go)}`);
}

function pathOf(file: string): string {
  return new URL(file, dataFolder).pathname;
}

function short(file: string): string {
  return file.split('/').at(-1) as string;
}
