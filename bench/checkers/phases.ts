/** Where the time of Porcupine's small histories goes, phase by phase: the first pass of the process over all of them, and the best. */
import { readFileSync } from 'node:fs';
import { checkOperations } from 'pitchpole/porcupine-ts';
import { partitioned } from '../../checkers/porcupine/src/partition.ts';
import { detectFormat, readers } from '../../harness/histories/formats/detect.ts';
import { dataFolder } from '../../harness/histories/formats/testing/data-set.ts';
import { timed } from '../timed.ts';
import { porcupineSamples } from './fresh-process.ts';
import { printTable, shown } from './table.ts';

const PASSES = 8;

export function phases(): void {
  const files = porcupineSamples().filter(({ group }) => group === 'etcd');
  const times = new Map<string, number[]>();
  const phase = <T, R>(name: string, items: readonly T[], work: (item: T) => R): R[] => {
    const { cpuMs, result } = timed(() => items.map(work));
    times.set(name, [...(times.get(name) ?? []), (1000 * cpuMs) / items.length]);
    return result;
  };
  for (let pass = 0; pass < PASSES; pass++) {
    phase('read and parse', files, ({ file }) => parse(file));
    const loaded = phase('the same again, and encode', files, (sample) => sample.load());
    phase('split by key', loaded, ({ model, operations }) => partitioned(model, operations));
    const results = phase('decide', loaded, ({ model, operations }) => checkOperations(model, operations));
    const invalid = results.filter((result) => result.verdict === 'invalid');
    phase('counterexample with core', invalid, (result) => result.counterexample);
  }
  console.log(
    `\nThe ${files.length} histories of etcd: microseconds of CPU for each, the compiler's threads included\n`,
  );
  const rows = [...times].map(([name, all]) => [name, shown(all[0] as number), shown(Math.min(...all))]);
  printTable(['phase', 'cold', 'warm'], rows);
}

function parse(file: string): void {
  const text = readFileSync(new URL(file, dataFolder), 'utf8');
  const format = detectFormat(text, file);
  if (format !== 'pitchpole') readers[format](text, file);
}
