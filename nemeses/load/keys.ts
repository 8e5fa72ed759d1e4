/**
 * Everybody wants the same: the workload's clients draw their keys unevenly for a while.
 *
 * - `hot-key`: one key gets `share` (0.9) of all operations.
 * - `celebrity`: keys are drawn by Zipf's law with `exponent` (1.5): a few get most, and a long tail gets the rest.
 *
 * For a workload that is uneven all along see its option `distribution`.
 */

import { type Skew, skewText } from '../../harness/core/generators/skew.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { namesRead, numberOption, shareOption } from '../options.ts';

export const hotKey = skewing('hot-key', 'sends most operations to one key', (options) => ({
  kind: 'hot',
  share: shareOption(options, 'share', 0.9),
}));

export const celebrity = skewing('celebrity', 'draws keys by Zipf’s law: a few get most of the load', (options) => ({
  kind: 'zipf',
  exponent: numberOption(options, 'exponent', 1.5),
}));

function skewing<const Name extends string>(name: Name, about: string, read: (options: JsonObject) => Skew) {
  return defineNemesis({
    name,
    about,
    needs: ['key-skew'],
    options: namesRead(read),
    async inject({ cluster, load, record, inflict }, options) {
      const skew = read(options);
      record(cluster.nodes, `keys drawn ${skewText(skew)}`);
      await inflict(load.skew(skew));
      return undefined;
    },
  });
}
