/**
 * Writes each page once. Readers then request the pages repeatedly, while a crawler reads each archive page once.
 *
 * Actions: `write` (input: the text) and `get` (input: `reader` or `crawler`; output: `{ value, tier }`, with the tier
 * `browser`, `edge`, `cache` or `store`).
 *
 * Options:
 * - `pages`: the number of popular pages. Default: 60.
 * - `crawlerShare`: the share of requests made by the crawler. Default: 0.
 * - `rewriteShare`: the share of requests that rewrite a page. Default: 0.
 * - `distribution`: how readers choose pages (see `workloads/lib/keys.ts`).
 */

import type { Generator } from '../../../../harness/core/generators/generator.ts';
import { concat, once, openLoop, sleep } from '../../../../harness/core/generators/generators.ts';
import { defineWorkload, milliseconds } from '../../../../harness/core/model/define.ts';
import type { WorkloadPlan } from '../../../../harness/core/model/target.ts';
import { drawKey, skewOf } from '../../../../workloads/lib/keys.ts';
import { numberOption } from '../../../../workloads/lib/options.ts';

export const pages = defineWorkload({
  name: 'pages',
  about: 'repeated reads of popular pages, and a crawler that reads other pages once',
  generator: (plan) => openLoop(plan.rate, concat(written(plan), readPages(plan, 0))),
  checkers: () => [],
});

const countOf = ({ options }: WorkloadPlan): number => numberOption(options, 'pages', 60, 1);
const nameOf = (page: number): string => `page ${page}`;
const writeOf = (page: number) => ({ action: 'write', key: nameOf(page), input: `text ${page}` });

const written = (plan: WorkloadPlan): Generator =>
  concat(
    // Wait until all nodes are up.
    sleep(milliseconds(50)),
    ...Array.from({ length: countOf(plan) }, (_, page) => once(writeOf(page))),
  );

function readPages(plan: WorkloadPlan, crawled: number): Generator {
  const count = countOf(plan);
  const crawlerShare = numberOption(plan.options, 'crawlerShare', 0);
  const rewriteShare = numberOption(plan.options, 'rewriteShare', 0);
  const skew = skewOf(plan.options);
  return {
    next(context) {
      if (rewriteShare > 0 && context.random.chance(rewriteShare))
        return { kind: 'invoke', invocation: writeOf(context.random.int(0, count - 1)), next: this };
      const isCrawler = context.random.chance(crawlerShare);
      const key = isCrawler ? `archive ${crawled}` : nameOf(drawKey(skew, context, count).place);
      const invocation = { action: 'get', key, input: isCrawler ? 'crawler' : 'reader' };
      const next = isCrawler ? readPages(plan, crawled + 1) : this;
      return { kind: 'invoke', invocation, thread: context.random.pick(context.free), next };
    },
  };
}
