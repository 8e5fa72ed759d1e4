/** p-limit (https://github.com/sindresorhus/p-limit). */

import { readSettings } from '../../harness/core/model/settings.ts';
import { defineFlaw, definePattern, defineTarget } from '../catalogue/define.ts';
import { sendWithin } from './shared/caller.ts';
import { bulkheadControl, reference as common, hanging, perDependency } from './shared/limits.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { readmeOf } from './shared/sources.ts';

interface Limit {
  (work: () => Promise<void>): Promise<void>;
  readonly activeCount: number;
  readonly pendingCount: number;
}
interface PLimit {
  default(concurrency: number): Limit;
}

const reference = {
  ...common,
  /** Reject calls instead of queueing them. */
  isBounded: true,
} as const;
const library: Package = { name: 'p-limit', majors: [7] };
const version = 'p-limit 7.3.3';

export const pLimit = defineTarget({
  ...callers,
  name: 'p-limit',
  install: installOf(library),
  reference,
  node: guarded((environment, variant) => {
    const { capacity, callTimeoutMs, isBounded } = readSettings(reference, variant);
    const loaded = load<PLimit>(library, environment);
    const limitOf = perDependency(() => loaded.default(capacity));
    return {
      call(request) {
        const limit = limitOf(request.to);
        const isFull = limit.activeCount + limit.pendingCount >= capacity;
        if (isBounded && isFull) return Promise.reject(new Error('full'));
        return limit(() => sendWithin(environment, request, callTimeoutMs));
      },
      outcomeOf: ({ message }: Error) =>
        message === 'full' ? 'rejected' : message === 'timeout' ? 'timeout' : 'error',
    };
  }),
  patterns: [
    definePattern({
      id: 'p-limit/bulkhead',
      title: 'p-limit as a bulkhead',
      card: {
        section: readmeOf(version),
        symptoms:
          'While a dependency hangs, latency and memory grow steadily. After it recovers, the caller works through requests that clients have already given up on.',
        causes:
          'p-limit limits the number of running calls. All other calls wait in a queue that has no maximum length and no timeout.',
        detection: 'Export `pendingCount` as a gauge, and alert when it keeps growing.',
        prevention:
          'Check `activeCount` and `pendingCount` before each call, and reject the call if too many are waiting.',
      },
      worlds: ['sim'],
      flaws: [
        defineFlaw({
          name: 'endless-queue',
          about: 'while a dependency hangs, calls wait in an unbounded queue',
          switches: { isBounded: false },
          expect: ['late-answer'],
          scenario: { ...hanging, rate: 240 },
          documentation: {
            isBroken: false,
            quote: 'The limit is documented to apply to running calls; no limit on waiting calls is promised',
            source: readmeOf(version),
          },
        }),
      ],
      controls: [bulkheadControl],
    }),
  ],
});
