/**
 * Checks that every failure response gives a known reason, because clients treat it as "definitely not performed".
 *
 * Anomaly: `unexplained-failure`.
 */
import type { Checker } from '../../harness/core/model/verdict.ts';
import { breaches } from '../lib/breaches.ts';

/** @param reasons the errors that a node may respond with */
export const refusals = (reasons: readonly string[]): Checker =>
  breaches({
    name: 'refusals',
    anomaly: 'unexplained-failure',
    what: 'calls',
    cases: ({ operations }) =>
      operations.map(({ index, node, calledAt, completion }) => ({
        at: calledAt,
        operations: [index],
        // A failure without an output is a connection error, not a response.
        breach:
          completion.type === 'fail' && completion.output !== undefined && !reasons.includes(completion.error)
            ? `Unexplained failure: ${node} responded with ${JSON.stringify(completion.output)} (allowed reasons: ${reasons.join(', ')}).`
            : undefined,
      })),
  });
