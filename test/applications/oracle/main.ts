/** Prints the table of verdicts for many generated shops, or explains one. See README.md. */
import { parseArgs } from 'node:util';
import { compare, compareAll, explain, inconclusiveLimit, inconclusiveShare, isWrong } from './compare.ts';
import { kinds, verdicts } from './truth.ts';

const text = { type: 'string' } as const;
const { count = '2000', from = '0', seed } = parseArgs({ options: { count: text, from: text, seed: text } }).values;
const isRight = await (seed === undefined
  ? printTable(wholeNumber(count), wholeNumber(from))
  : printOne(wholeNumber(seed)));
process.exitCode = isRight ? 0 : 1;

async function printTable(count: number, firstSeed: number): Promise<boolean> {
  const all = await compareAll(count, firstSeed);
  const wrong = all.filter(isWrong);
  for (const one of all) if (one.kind === 'sound' && one.verdict === 'inconclusive') console.log(explain(one));
  for (const one of wrong) console.log(`WRONG ${explain(one)}`);
  const rowOf = (kind: string) =>
    Object.fromEntries(
      verdicts.map((verdict) => [verdict, all.filter((one) => one.kind === kind && one.verdict === verdict).length]),
    );
  console.table(Object.fromEntries(kinds.map((kind) => [kind, rowOf(kind)])));
  const share = inconclusiveShare(all);
  console.log(
    `${wrong.length} of ${count} verdicts are wrong. ${(100 * share).toFixed(1)}% of the sound runs are inconclusive.`,
  );
  return wrong.length === 0 && share < inconclusiveLimit;
}

async function printOne(seed: number): Promise<boolean> {
  const one = await compare(seed);
  for (const entry of one.journal) console.log(JSON.stringify(entry));
  console.log(one.design);
  console.log(`${isWrong(one) ? 'WRONG' : 'RIGHT'} ${explain(one)}`);
  return !isWrong(one);
}

function wholeNumber(value: string): number {
  if (!/^\d+$/.test(value)) throw new Error(`Give a whole number, not "${value}".`);
  return Number(value);
}
