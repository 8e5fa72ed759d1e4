/** The command line of `npm run test:night`. */
import { parseArgs } from 'node:util';
import { badValue, duration } from '../../controller/options/values.ts';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import type { PlanOptions } from './plan.ts';
import { dateOf, millisecondsPerDay } from './report.ts';

export const usage = `Usage: npm run test:night -- [options] [stage or piece...]

Run the tests that are too slow for every commit. See CONTRIBUTING.md.

Options:
  --budget <time>  End within this time, such as 90m (default: 2h, or no limit if you name stages)
  --date <date>    Use the pieces and seeds of this date, such as 2027-01-31 (default: today in UTC)
  --shard <part>   Run one shard, such as 2/4. Each shard has the whole budget
  --list           Print the plan and exit
  -h, --help       Show this help`;

export interface Options extends PlanOptions {
  readonly filters: readonly string[];
  readonly list: boolean;
  readonly help: boolean;
}

export function readOptions(args: string[]): Options {
  const { values, positionals: filters } = parse(args);
  const { budget = filters.length === 0 ? '2h' : undefined, date, shard = '1/1', list = false, help = false } = values;
  return {
    filters,
    list,
    help,
    budget: budget === undefined ? Number.POSITIVE_INFINITY : duration(budget, '--budget') / 1e6,
    day: date === undefined ? Math.floor(Date.now() / millisecondsPerDay) : readDay(date),
    shard: readShard(shard),
  };
}

function parse(args: string[]) {
  const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const;
  const options = { budget: text, date: text, shard: text, list: flag, help: { ...flag, short: 'h' } };
  try {
    return parseArgs({ args, options, allowPositionals: true });
  } catch (error) {
    const message = `${errorMessage(error).split(/\.\s/)[0]}.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'See `npm run test:night -- --help`.' });
  }
}

function readDay(text: string): number {
  const day = Date.parse(text) / millisecondsPerDay;
  // `Date.parse` accepts other formats, and turns February 30 into a day of March.
  if (!(day >= 0) || dateOf(day) !== text) throw badValue(text, '--date', 'a date such as 2027-01-31');
  return day;
}

function readShard(text: string): PlanOptions['shard'] {
  const [, index = 0, count = 0] = /^(\d{1,3})\/(\d{1,3})$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count) throw badValue(text, '--shard', 'a shard and the number of shards, such as 2/4');
  return { index, count };
}
