/**
 * Checks the histories of other projects and prints, per group: the number of correct verdicts, the cold time (each file
 * once), the sum of the best warm times, and the slowest files. Times include preprocessing, compiling the model and
 * finding a linearization. They exclude parsing and counterexamples.
 */
import { sumBy } from 'es-toolkit';
import { checkOperations } from 'pitchpole/porcupine-ts';
import { samples } from '../../harness/histories/formats/testing/data-set.ts';
import { timed } from '../shared/timed.ts';

const WARM_RUNS = 15;
/** Stop repeating a file after this much time. */
const ENOUGH_MS = 300;

interface Measured {
  readonly group: string;
  readonly file: string;
  readonly right: boolean;
  readonly operations: number;
  readonly configurations: number;
  readonly coldMs: number;
  bestMs: number;
}

/** Prints the table. Returns false if any verdict is wrong. */
export function groups(): boolean {
  const loaded = samples().map((sample) => ({ ...sample, ...sample.load() }));
  const measured = loaded.map(({ group, file, expected, model, operations }): Measured => {
    const { ms, result } = timed(() => checkOperations(model, operations));
    const { configurations, verdict } = result;
    const right = verdict === expected;
    return { group, file, right, operations: operations.length, configurations, coldMs: ms, bestMs: ms };
  });
  loaded.forEach(({ model, operations }, i) => {
    const entry = measured[i] as Measured;
    let spent = 0;
    for (let run = 0; run < WARM_RUNS && spent < ENOUGH_MS; run++) {
      const { ms } = timed(() => checkOperations(model, operations));
      spent += ms;
      entry.bestMs = Math.min(entry.bestMs, ms);
    }
  });
  console.log('group            files  right  operations  configurations    cold ms    warm ms  slowest, warm');
  for (const [group, members] of groupedBy(measured)) {
    const slowest = members.toSorted((a, b) => b.bestMs - a.bestMs).slice(0, 3);
    const sum = (of: (entry: Measured) => number): number => sumBy(members, (entry) => of(entry));
    console.log(
      [
        group.padEnd(16),
        String(members.length).padStart(5),
        String(members.filter(({ right }) => right).length).padStart(6),
        String(sum(({ operations }) => operations)).padStart(11),
        String(sum(({ configurations }) => configurations)).padStart(15),
        sum(({ coldMs }) => coldMs)
          .toFixed(1)
          .padStart(10),
        sum(({ bestMs }) => bestMs)
          .toFixed(2)
          .padStart(10),
        ` ${slowest.map(({ file, bestMs }) => `${file.split('/').at(-1)} ${bestMs.toFixed(2)}`).join(', ')}`,
      ].join(' '),
    );
  }
  const wrong = measured.filter(({ right }) => !right);
  for (const { file } of wrong) console.log(`WRONG: ${file}`);
  return wrong.length === 0;
}

function groupedBy(measured: readonly Measured[]): Map<string, Measured[]> {
  const groups = new Map<string, Measured[]>();
  for (const entry of measured) groups.set(entry.group, [...(groups.get(entry.group) ?? []), entry]);
  return groups;
}
