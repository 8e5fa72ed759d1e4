/**
 * Pages are written once. Then readers ask for them again and again, and a crawler reads an archive that nobody asks for twice.
 *
 * Actions: `write` (input: the text), and `get` with `reader` or `crawler` as input; output: `{ value, tier }`, where the tier is `browser`,
 * `edge`, `cache` or `store`.
 *
 * Options: `pages` (60), `crawlerShare` of all requests (0), `rewriteShare` of those that write a page again (0),
 * and `distribution` of the readers' (`workloads/lib/keys.ts`).
 */

import type { Generator } from '../../../../harness/core/generators/generator.ts';
import { concat, once, openLoop, sleep } from '../../../../harness/core/generators/generators.ts';
import { defineWorkload, milliseconds } from '../../../../harness/core/model/define.ts';
import type { WorkloadPlan } from '../../../../harness/core/model/target.ts';
import { drawKey, skewOf } from '../../../../workloads/lib/keys.ts';
import { numberOption } from '../../../../workloads/lib/options.ts';

export const pages = defineWorkload({
  name: 'pages',
  about: 'pages that many ask for, and a crawler that reads all others once',
  generator: (plan) => openLoop(plan.rate, concat(written(plan), readPages(plan, 0))),
  checkers: () => [],
});

const countOf = ({ options }: WorkloadPlan): number => numberOption(options, 'pages', 60, 1);
const nameOf = (page: number): string => `page ${page}`;
const writeOf = (page: number) => ({ action: 'write', key: nameOf(page), input: `text ${page}` });

const written = (plan: WorkloadPlan): Generator =>
  concat(
    // Not before all nodes are up.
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
