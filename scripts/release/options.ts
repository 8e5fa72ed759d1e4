/** The command lines of `npm run test:release` and `npm run test:soak`. */
import { parseArgs } from 'node:util';
import { badValue } from '../../controller/options/values.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import type { Shard } from './plan.ts';
import { firstSeedOn, lastFirstSeed } from './soak.ts';

export const usage = `Usage: npm run test:release -- [options] [group or piece...]
       npm run test:soak -- [options] [group or piece...]

Run the tests that are too slow for every commit. See CONTRIBUTING.md.

Options:
  --shard <part>   Run one shard, such as 2/4
  --resume         Run only the pieces that have not passed yet
  --seed <number>  Start the soak job at this seed (default: new seeds each day)
  --list           Print each piece with its last result, and exit
  -h, --help       Show this help`;

export interface Options {
  readonly suite: 'release' | 'soak';
  /** Only the soak job has one. */
  readonly seed?: number;
  readonly filters: readonly string[];
  readonly shard: Shard;
  readonly resume: boolean;
  readonly list: boolean;
  readonly help: boolean;
}

/** The first argument names the suite, and comes from `package.json`. */
export function readOptions([suite, ...args]: readonly string[]): Options {
  const { values, positionals: filters } = parse(args);
  const { seed, shard = '1/1', resume = false, list = false, help = false } = values;
  const common = { filters, shard: readShard(shard), resume, list, help };
  if (suite === 'soak')
    return { ...common, suite, seed: seed === undefined ? firstSeedOn(new Date()) : readSeed(seed) };
  if (seed !== undefined) {
    const message = 'The release suite has fixed seeds.';
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Give --seed to `npm run test:soak`.' });
  }
  return { ...common, suite: 'release' };
}

function parse(args: string[]) {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const options = { seed: text, shard: text, resume: flag, list: flag, help: { ...flag, short: 'h' } };
  try {
    return parseArgs({ args, options, allowPositionals: true });
  } catch (error) {
    const [firstSentence] = errorMessage(error).split('. ');
    throw new HarnessError({ code: 'bad-usage', message: `${firstSentence}.`, hint: 'See --help.' });
  }
}

function readSeed(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= lastFirstSeed) return Number(text);
  throw badValue(text, '--seed', `a whole number up to ${lastFirstSeed}`);
}

function readShard(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d{1,3})\/(\d{1,3})$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count) throw badValue(text, '--shard', 'a shard and the number of shards, such as 2/4');
  return { index, count };
}
