/**
 * Fuzzes `pitchpole check` with 100,000 corrupted histories. Each must be rejected with an error message or get a verdict
 * after being read to the end, and none may hang.
 *
 * Usage: `npm run bench -- fuzz [files] [seed]`
 *
 * A hang blocks the main thread, so a watchdog thread monitors progress and prints the seed.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import Table from 'cli-table3';
import { checkMutant, mutantOf } from '../cli/testing/fuzz.ts';
import { percentile } from '../harness/core/measure/latency.ts';
import { errorMessage } from '../harness/core/util/errors.ts';
import { type Specimen, specimens } from '../harness/histories/formats/testing/specimens.ts';
import { sharedFolder } from '../test/testing/shared.ts';

const files = Number(process.argv[2] ?? 100_000);
const first = Number(process.argv[3] ?? 0);
/** Far longer than the slowest file takes on a busy machine. */
const patienceSeconds = 120;

const progress = new Int32Array(new SharedArrayBuffer(4));
progress[0] = first;
const watchdog = new Worker(
  `const { workerData } = require('node:worker_threads');
   let seen = -1;
   setInterval(() => {
     const now = Atomics.load(workerData.progress, 0);
     if (now === seen) { console.error('seed ' + now + ' has taken more than ${patienceSeconds} s'); process.kill(process.pid, 'SIGKILL'); }
     seen = now;
   }, ${patienceSeconds} * 1000);`,
  { eval: true, workerData: { progress } },
);
watchdog.unref();

const all = [...specimens(), ...realHistories()];
const counts = new Map<string, Map<string, number>>();
const times: number[] = [];
let worst = { milliseconds: 0, description: '' };
const failures: string[] = [];
const began = performance.now();
for (let seed = first; seed < first + files; seed++) {
  Atomics.store(progress, 0, seed);
  const mutant = mutantOf(all, seed);
  const before = performance.now();
  try {
    const { word, format } = await checkMutant(mutant);
    const row = counts.get(format) ?? new Map<string, number>();
    counts.set(format, row.set(word, (row.get(word) ?? 0) + 1));
  } catch (error) {
    failures.push(errorMessage(error));
    if (failures.length >= 20) break;
  }
  const milliseconds = performance.now() - before;
  times.push(milliseconds);
  if (milliseconds > worst.milliseconds) worst = { milliseconds, description: mutant.description };
}

const at = (share: number): string => (percentile(times, share) ?? 0).toFixed(2);
const verdicts = ['valid', 'invalid', 'unknown', 'refused'];
const table = new Table({ head: ['detected format', ...verdicts], style: { head: [], border: [], compact: true } });
for (const [format, row] of [...counts].sort()) table.push([format, ...verdicts.map((word) => row.get(word) ?? 0)]);
console.log(table.toString());
console.log(`${times.length} files of ${all.length} specimens in ${((performance.now() - began) / 1000).toFixed(0)} s`);
console.log(
  `per file, in ms: p50 ${at(0.5)}, p99 ${at(0.99)}, max ${worst.milliseconds.toFixed(0)} (${worst.description})`,
);
for (const failure of failures) console.error(failure);
console.log(failures.length === 0 ? 'PASS: every file was checked or rejected.' : `FAIL: ${failures.length} files.`);
process.exit(failures.length === 0 ? 0 : 1);

/** Small histories of other projects, if ../shared/data exists. */
function realHistories(): Specimen[] {
  const data = new URL('data/', sharedFolder);
  if (!existsSync(data)) return [];
  const folders = [
    'porcupine/jepsen',
    'knossos/cas-register/bad',
    'knossos/multi-register/good',
    'elle',
    'synthetic-crash',
  ];
  return folders.flatMap((folder) =>
    readdirSync(new URL(`${folder}/`, data))
      .filter((name) => /\.(edn|log|txt)$/.test(name))
      .map((name) => ({ name: `${folder}/${name}`, bytes: readFileSync(new URL(`${folder}/${name}`, data)) }))
      .filter(({ bytes }) => bytes.byteLength > 0 && bytes.byteLength < 20_000)
      .slice(0, 6),
  );
}
