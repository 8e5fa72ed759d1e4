/** p-queue (https://github.com/sindresorhus/p-queue). */
import { defineFlaw, definePattern, defineTarget } from '../../harness/core/model/define.ts';
import { readSettings } from '../../harness/core/model/settings.ts';
import { sendWithin } from './shared/caller.ts';
import { bulkheadControl, reference as common, hanging, perDependency } from './shared/limits.ts';
import { installOf, load, type Package } from './shared/load.ts';
import { callers, guarded } from './shared/nodes.ts';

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
const library: Package = { name: 'p-queue', major: 9 };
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
        section: `${version}, README; the prevention is ours`,
        symptoms: 'Promise queue with concurrency control',
        prevention: 'End the request itself when its time is over.',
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
            quote: "Operations will throw a `TimeoutError` if they don't complete within the specified time.",
            source: `${version}, README, “timeout”`,
          },
        }),
      ],
      controls: [bulkheadControl],
    }),
  ],
});
