/** No more calls wait before a pool than its queue has room for. */
import { breaches } from '../../../../checkers/lib/breaches.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';
import { reference } from '../bulkhead.ts';

export const queueLength = (): Checker =>
  breaches({
    ...{ name: 'queue-length', anomaly: 'overlong-queue', what: 'looks at a caller' },
    cases({ header, observations }) {
      const most = numberField(header.variant, 'queueLength', reference.queueLength);
      return observations
        .filter(({ state }) => field(state, 'role') === 'caller')
        .map(({ at, node, state }) => {
          const count = numberField(state, 'longestQueue', 0);
          return {
            at,
            breach: count <= most ? undefined : `${count} calls waited for one pool at ${node}, and ${most} may.`,
          };
        });
    },
  });
