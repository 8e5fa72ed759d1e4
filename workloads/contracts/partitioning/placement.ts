/** How evenly keys are spread, and how many of them a join moves. Both are estimated from the owners of random keys. */
import { atLeastProbability } from '../../../checkers/lib/binomial.ts';
import { formatCount, percent } from '../../../harness/core/measure/format.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { Operation } from '../../../harness/core/model/types.ts';
import {
  abstained,
  type Checker,
  invalid,
  measured,
  type Verdict,
  valid,
} from '../../../harness/core/model/verdict.ts';
import { groupsOf } from '../../../harness/core/util/groups.ts';
import { mistake } from '../../../harness/service/mistakes.ts';
import { needsPromise } from '../parts/definition.ts';
import { successesOf } from '../parts/history.ts';
import { counted } from '../parts/rows/rows.ts';
import type { Promises } from './options.ts';
import { needsTwoShards, scenario } from './shards.ts';

const falseAlarmRate = 1e-4;

/** Puts a share that is a quarter above the limit seven standard deviations away: about four for the alarm, and three to reach it. */
export const sampleSize = (share: number): number => Math.max(200, Math.ceil(((7 / 0.25) ** 2 * (1 - share)) / share));

const largestShare = ({ maxImbalance = 1, shards }: Promises): number => maxImbalance / shards;

export const manyKeys = scenario({
  name: 'many-keys',
  about: 'The owners of many random keys are counted.',
  needs: [needsPromise('maxImbalance'), needsTwoShards],
  nemeses: [],
  duration: (promises) => sampleSize(largestShare(promises)) * milliseconds(3),
  checkers: (promises) => [balance(promises)],
  async steps({ promises, ownersOf, newKey }, written) {
    const owners = await ownersOf(Array.from({ length: sampleSize(largestShare(promises)) }, newKey));
    const { size } = new Set(owners.values());
    if (size > promises.shards)
      throw mistake(`\`shards\` is ${promises.shards}, but \`owner\` returned ${size} nodes.`, 'Correct one of them.');
    return `${counted(owners.size + written.size, 'key')} had ${counted(size, 'owner')}`;
  },
});

export const balance = (promises: Promises): Checker => ({
  name: 'maxImbalance',
  check(history) {
    const { shards, maxImbalance } = promises;
    const sample = [...new Map(successesOf(history, 'owner').map((one) => [one.key, one])).values()];
    const [most] = groupsOf(sample, ({ completion }) => String(completion.output)).toSorted(
      (a, b) => b.length - a.length,
    );
    if (most === undefined) return abstained('maxImbalance', 'nothing to measure');
    const ratio = ((shards * most.length) / sample.length).toFixed(2);
    const seen = `${most[0].completion.output} owns ${formatCount(most.length)} of ${counted(sample.length, 'key')}, ${ratio} times an even share`;
    // Any of the shards could have been the largest.
    const chance = shards * atLeastProbability(most.length, sample.length, largestShare(promises));
    return verdictOf('maxImbalance', 'Unbalanced', { seen, promised: `${maxImbalance}`, chance, examples: most });
  },
});

export const movement = ({ maxMoved }: Promises): Checker => ({
  name: 'maxMoved',
  check(history) {
    const join = history.faults.find(({ options }) => options.action === 'join');
    const pairs = groupsOf(successesOf(history, 'owner'), ({ key = '' }) => key).flatMap(([before, ...later]) => {
      const after = join && before.calledAt <= join.from && later.find(({ calledAt }) => calledAt > join.from);
      return after ? [{ ...after, hasMoved: after.completion.output !== before.completion.output }] : [];
    });
    if (pairs.length === 0) return abstained('maxMoved', 'nothing to measure');
    const examples = pairs.filter(({ hasMoved }) => hasMoved);
    const seen = `\`join\` moved ${percent(examples.length / pairs.length)} of ${counted(pairs.length, 'key')}`;
    if (maxMoved === undefined) return measured(valid('maxMoved', `${seen} (\`maxMoved\`: not promised).`));
    const chance = atLeastProbability(examples.length, pairs.length, maxMoved);
    return verdictOf('maxMoved', 'Moves too much', { seen, promised: percent(maxMoved), chance, examples });
  },
});

interface Estimate {
  readonly seen: string;
  readonly promised: string;
  /** Of such a sample, if the promise only just holds. */
  readonly chance: number;
  readonly examples: readonly Operation[];
}

function verdictOf(promise: string, title: string, { seen, promised, chance, examples }: Estimate): Verdict {
  const text = `${seen} (\`${promise}\`: promised at most ${promised}, plus the sampling error; false-alarm rate: 1 in ${formatCount(1 / falseAlarmRate)}).`;
  if (chance >= falseAlarmRate) return measured(valid(promise, text));
  const [name, because] = [title.toLowerCase().replaceAll(' ', '-'), `${title}: ${text}`];
  return invalid(promise, [{ name, because, operations: examples.slice(0, 5).map(({ index }) => index) }], because);
}
