/** Temporary key skew. For a workload that is skewed for the whole run, use its `distribution` option. */

import { type Skew, skewText } from '../../harness/core/generators/skew.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { accessedOptions, numberOption, shareOption } from '../options.ts';

/**
 * Sends most operations to one key.
 *
 * - `share`: Fraction of operations that use the hot key, from 0 to 1. Default: 0.9.
 */
export const hotKey = skewNemesis('hot-key', 'sends most operations to one key', (options) => ({
  kind: 'hot',
  share: shareOption(options, 'share', 0.9),
}));

/**
 * Draws keys from a Zipf distribution: a few keys get most operations, and a long tail gets the rest.
 *
 * - `exponent`: The Zipf exponent. Larger values mean more skew. Default: 1.5.
 */
export const celebrity = skewNemesis(
  'celebrity',
  'sends most operations to a few keys (Zipf distribution)',
  (options) => ({
    kind: 'zipf',
    exponent: numberOption(options, 'exponent', 1.5),
  }),
);

function skewNemesis<const Name extends string>(name: Name, about: string, read: (options: JsonObject) => Skew) {
  return defineNemesis({
    name,
    about,
    needs: ['key-skew'],
    options: accessedOptions(read),
    async inject({ cluster, load, record, inflict }, options) {
      const skew = read(options);
      record(cluster.nodes, `keys drawn ${skewText(skew)}`);
      await inflict(load.skew(skew));
      return undefined;
    },
  });
}
