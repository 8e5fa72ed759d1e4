/** Whoever answers that a call has failed gives one of its known reasons: a client takes that for "certainly not done". */
import type { Checker } from '../../harness/core/model/verdict.ts';
import { breaches } from '../lib/breaches.ts';

export const refusals = (reasons: readonly string[]): Checker =>
  breaches({
    ...{ name: 'refusals', anomaly: 'unexplained-failure', what: 'calls' },
    cases: ({ operations }) =>
      operations.map(({ index, node, calledAt, completion }) => ({
        at: calledAt,
        operations: [index],
        // A failure without an output is the connection's, and no answer.
        breach:
          completion.type === 'fail' && completion.output !== undefined && !reasons.includes(completion.error)
            ? `${node} answered ${JSON.stringify(completion.output)}, and a call may only fail as ${reasons.join(' or ')}.`
            : undefined,
      })),
  });
