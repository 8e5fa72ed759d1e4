/**
 * Differential tests of porcupine-ts on random histories. Exits with code 1 on any disagreement.
 *
 * - 1,000,000 small histories of all models: brute force against porcupine-ts.
 * - 20,000 larger ones: each model's fast path against the search.
 * - 200,000 register histories with many lost operations: brute force against each shortcut of the search.
 *
 * Usage: `npm run bench -- differential [small] [large] [first seed] [lost]`
 *
 * To reproduce a failure, pass `1 0 <seed> 0`, or `0 0 <seed> 1` for the last kind. A seed gives the same history for any
 * number of processes.
 */

import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { sumBy } from 'es-toolkit';
import {
  compareLarge,
  compareSmall,
  largeSubjects,
  type Outcome,
  type Subject,
  smallSubjects,
} from '../checkers/porcupine/src/testing/differential.ts';
import { compareShortcuts, lostHeavy } from '../checkers/porcupine/src/testing/lost-heavy.ts';

interface WorkShare {
  readonly small: number;
  readonly large: number;
  readonly first: number;
  readonly lost: number;
  readonly part: number;
  readonly parts: number;
}

interface Tally {
  small: number;
  large: number;
  lost: number;
  valid: number;
  invalid: number;
  /** Histories that the model's fast path also decided. Its verdict was compared too. */
  decided: number;
  /** Larger histories that were replaced, because no fast path applied or the search did not finish. */
  passed: number;
  /** Violations that shortcuts found in the histories with many lost operations. */
  shortcuts: number;
  failures: string[];
}

const REPORT_EVERY = 2_000;
/** Set for child processes. Holds their share of the work as JSON. */
const PART = 'PITCHPOLE_DIFFERENTIAL_PART';

const part = process.env[PART];
if (part === undefined) await lead();
else await work(JSON.parse(part) as WorkShare, (tally) => process.send?.(tally));

async function lead(): Promise<void> {
  const [small = 1_000_000, large = 20_000, first = 0, lost = 200_000] = process.argv.slice(2).map(Number);
  const parts = Math.min(availableParallelism(), Math.max(1, small + large + lost));
  const began = performance.now();
  const tallies: Tally[] = [];
  const failures: string[] = [];
  console.log(
    `${small} small, ${large} larger and ${lost} lossy histories, starting at seed ${first}, in ${parts} processes`,
  );
  const ended = Array.from({ length: parts }, async (_, i) => {
    const share: WorkShare = { small, large, first, lost, part: i, parts };
    const child = fork(fileURLToPath(import.meta.url), [], { env: { ...process.env, [PART]: JSON.stringify(share) } });
    child.on('message', (message) => {
      const tally = message as Tally;
      for (const failure of tally.failures) console.log(`\nWRONG: ${failure}`);
      failures.push(...tally.failures);
      tallies[i] = tally;
      progress();
    });
    return new Promise<number>((resolve) => child.on('exit', (code) => resolve(code ?? 1)));
  });
  const codes = await Promise.all(ended);
  console.log(`\n${failures.length} disagreements in ${((performance.now() - began) / 1000).toFixed(0)} s`);
  if (failures.length > 0 || codes.some((code) => code !== 0)) process.exitCode = 1;

  function progress(): void {
    const sum = (of: (tally: Tally) => number): number => sumBy(tallies, (tally) => of(tally));
    const line = [
      `${sum((tally) => tally.small)} small (${sum((tally) => tally.decided)} also decided by a fast path)`,
      `${sum((tally) => tally.large)} larger (${sum((tally) => tally.passed)} skipped)`,
      `${sum((tally) => tally.lost)} lossy (${sum((tally) => tally.shortcuts)} violations found by shortcuts)`,
      `${sum((tally) => tally.valid)} valid, ${sum((tally) => tally.invalid)} invalid`,
      `${((performance.now() - began) / 1000).toFixed(0)} s`,
    ].join(', ');
    if (process.stdout.isTTY) process.stdout.write(`\r${line} `);
    else console.log(line);
  }
}

async function work(
  { small, large, first, lost, part: own, parts }: WorkShare,
  report: (tally: Tally) => void,
): Promise<void> {
  const tally: Tally = {
    small: 0,
    large: 0,
    lost: 0,
    valid: 0,
    invalid: 0,
    decided: 0,
    passed: 0,
    shortcuts: 0,
    failures: [],
  };
  const count = ({ verdict, isDecided, fault }: Outcome, script: () => string): void => {
    tally[verdict]++;
    if (isDecided) tally.decided++;
    if (fault !== undefined) tally.failures.push(`${fault}; ${script()}`);
  };
  const reportEvery = (done: number): void => {
    if (done % REPORT_EVERY !== 0 && tally.failures.length === 0) return;
    report(tally);
    tally.failures = [];
  };
  const ofSmall = await smallSubjects();
  for (let seed = first + own; seed < first + small; seed += parts) {
    const { subject, of } = pick(ofSmall, seed);
    const operations = subject.source.small(of);
    count(
      compareSmall(subject, operations),
      () => `small, seed ${seed}, ${subject.name}: ${JSON.stringify(operations)}`,
    );
    tally.small++;
    if (tally.small % 20 === 0 || tally.failures.length > 0) reportEvery(tally.small);
  }
  const ofLarge = await largeSubjects();
  for (let seed = first + own; tally.large < Math.ceil((large - own) / parts); seed += parts) {
    const { subject, of } = pick(ofLarge, seed);
    const operations = subject.source.large(of);
    const outcome = compareLarge(subject, operations);
    if (outcome?.isCompared) {
      count(outcome, () => `larger, seed ${seed}, ${subject.name}: ${JSON.stringify(operations)}`);
      tally.large++;
      reportEvery(tally.large);
    } else {
      tally.passed++;
    }
  }
  for (let seed = first + own; seed < first + lost; seed += parts) {
    const history = lostHeavy(seed);
    const { verdict, shortcuts, fault } = compareShortcuts(history);
    count(
      { verdict, fault, isDecided: false, isCompared: true },
      () => `lost, seed ${seed}: ${JSON.stringify(history)}`,
    );
    tally.lost++;
    tally.shortcuts += shortcuts;
    if (tally.lost % 20 === 0 || tally.failures.length > 0) reportEvery(tally.lost);
  }
  report(tally);
}

function pick(subjects: readonly Subject[], seed: number): { subject: Subject; of: number } {
  return { subject: subjects[seed % subjects.length] as Subject, of: Math.floor(seed / subjects.length) };
}
