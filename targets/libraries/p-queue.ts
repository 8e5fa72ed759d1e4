/** p-queue (https://github.com/sindresorhus/p-queue). */

import { readSettings } from '../../harness/core/model/settings.ts';
import { defineFlaw, definePattern, defineTarget } from '../catalogue/define.ts';
import { sendWithin } from './shared/caller.ts';
import { bulkheadControl, reference as common, hanging, perDependency } from './shared/limits.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';
import { readmeOf } from './shared/sources.ts';

interface Queue {
  readonly size: number;
  readonly pending: number;
  add(work: () => Promise<void>): Promise<void>;
}
interface PQueue {
  readonly default: new (options: { concurrency: number; timeout?: number }) => Queue;
}

const reference = {
  ...common,
  /** Abort each request at its own timeout. */
  endsRequests: true,
} as const;
const library: Package = { name: 'p-queue', majors: [10, 9] };
const version = 'p-queue 9.3.5';

export const pQueue = defineTarget({
  ...callers,
  name: 'p-queue',
  install: installOf(library),
  reference,
  node: guarded((environment, variant) => {
    const { capacity, callTimeoutMs, endsRequests } = readSettings(reference, variant);
    const loaded = load<PQueue>(library, environment);
    const limit = endsRequests ? {} : { timeout: callTimeoutMs };
    const queueOf = perDependency(() => new loaded.default({ concurrency: capacity, ...limit }));
    return {
      call(request) {
        const queue = queueOf(request.to);
        if (queue.size + queue.pending >= capacity) return Promise.reject(new Error('full'));
        return queue.add(() => (endsRequests ? sendWithin(environment, request, callTimeoutMs) : request.send()));
      },
      outcomeOf({ name, message }: Error) {
        if (message === 'full') return 'rejected';
        return name === 'TimeoutError' || message === 'timeout' ? 'timeout' : 'error';
      },
    };
  }),
  patterns: [
    definePattern({
      id: 'p-queue/bulkhead',
      title: 'p-queue as a bulkhead',
      card: {
        section: readmeOf(version, 'timeout'),
        symptoms:
          'Tasks fail with `TimeoutError`, and a slow dependency has more open requests than `concurrency` allows.',
        causes: 'A timeout rejects the task’s promise and frees its slot, but does not stop its work.',
        detection:
          'Count the requests in flight at the HTTP client or at the dependency, and alert when they exceed `concurrency`.',
        prevention: 'Abort each request at its own timeout, so that the request and its slot end together.',
      },
      worlds: ['sim'],
      flaws: [
        defineFlaw({
          name: 'timeout',
          about: 'a timed-out task frees its slot while it is still running, so more than `concurrency` tasks run',
          switches: { endsRequests: false },
          expect: ['over-capacity'],
          scenario: hanging,
          documentation: {
            isBroken: false,
            quote:
              'A task that exceeds `timeout` is documented to fail with an error; nothing says that its work stops',
            source: `${readmeOf(version, 'timeout')}; the README of 10.0.0 says that the task keeps running`,
          },
        }),
      ],
      controls: [bulkheadControl],
    }),
  ],
});
