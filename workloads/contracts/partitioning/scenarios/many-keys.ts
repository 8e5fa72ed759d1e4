import { counted } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import { mistake } from '#harness/service/mistakes';
import { needsPromise } from '../../parts/definition.ts';
import { createSeries, randomKey } from '../../parts/rows/key-names.ts';
import { largestShare, minSample, sampleSize } from '../rules/placement.ts';
import { needsTwoShards, scenario } from './shards.ts';

export const manyKeys = scenario({
  name: 'many-keys',
  about: 'The owners of many random keys are counted, and those of keys that share a prefix and count up.',
  needs: [needsPromise('maxImbalance'), needsTwoShards],
  nemeses: [],
  duration: (promises) => sampleSize(largestShare(promises)) * milliseconds(3),
  shows: ['maxImbalance', 'spreadsSimilarKeys'],
  async steps({ promises, ownersOf, random }, written) {
    const length = sampleSize(largestShare(promises));
    const keys = Array.from({ length }, () => randomKey(random));
    const similar = Array.from({ length: promises.spreadsSimilarKeys ? length : minSample }, createSeries(random));
    const owners = await ownersOf([...keys, ...similar]);
    const { size } = new Set(owners.values());
    if (size > promises.shards)
      throw mistake(`\`shards\` is ${promises.shards}, but \`owner\` returned ${size} nodes.`, 'Correct one of them.');
    return `${counted(owners.size + written.size, 'key')} had ${counted(size, 'owner')}`;
  },
});
