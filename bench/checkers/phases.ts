/** Breaks down the time for Porcupine's small histories by phase, for the first (cold) pass and the best (warm) pass. */
import { readFileSync } from 'node:fs';
import { checkOperations } from 'pitchpole/porcupine-ts';
import { partitioned } from '../../checkers/porcupine/src/partition.ts';
import { detectFormat, readers } from '../../harness/histories/formats/detect.ts';
import { dataFolder } from '../../harness/histories/formats/testing/data-set.ts';
import { formatMs, printTable } from '../shared/table.ts';
import { timed } from '../shared/timed.ts';
import { porcupineSamples } from './fresh-process.ts';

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
    const loaded = phase('read, parse and encode', files, (sample) => sample.load());
    phase('split by key', loaded, ({ model, operations }) => partitioned(model, operations));
    const results = phase('decide', loaded, ({ model, operations }) => checkOperations(model, operations));
    const invalid = results.filter((result) => result.verdict === 'invalid');
    phase('counterexample with core', invalid, (result) => result.counterexample);
  }
  console.log(`\n${files.length} etcd histories: CPU microseconds per history, including JIT compiler threads\n`);
  const rows = [...times].map(([name, all]) => [name, formatMs(all[0] as number), formatMs(Math.min(...all))]);
  printTable(['phase', 'cold', 'warm'], rows);
}

function parse(file: string): void {
  const text = readFileSync(new URL(file, dataFolder), 'utf8');
  const format = detectFormat(text, file);
  if (format !== 'pitchpole') readers[format](text, file);
}
