/** Building blocks for resolutions: the operator's action, and recovery criteria stricter than "requests succeed". */

import { recoveredAt } from '#harness/core/measure/series';
import type { Completion, Operation, VariantSettings } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import type { Resolution } from '../../catalogue/flaws.ts';

/** Changes the `adjustable` settings of all nodes, or of the nodes with the given role. */
export const changeSettings = (change: VariantSettings, role?: string): Resolution['act'] => ({
  nemesis: 'operator',
  options: { ...defined({ role }), command: { change }, undo: {} },
});

const healthy: Completion = { type: 'ok', output: null };
const unhealthy: Completion = { type: 'info', error: 'unhealthy' };

/**
 * Finds the time from which at least `share` of the operations are healthy again.
 *
 * @param isHealthy classifies an operation, or returns undefined to ignore it
 */
export const healthyAgain =
  (isHealthy: (operation: Operation) => boolean | undefined, share = 0.9): NonNullable<Resolution['recoveredAt']> =>
  ({ operations }, since) => {
    const classified = operations.flatMap((operation): Operation[] => {
      const result = isHealthy(operation);
      return result === undefined ? [] : [{ ...operation, completion: result ? healthy : unhealthy }];
    });
    return recoveredAt({ operations: classified }, since, share);
  };

/** Matches operations that succeeded within the given time. */
export const answeredWithin =
  (milliseconds: number) =>
  ({ completion, calledAt, returnedAt = Number.POSITIVE_INFINITY }: Operation): boolean =>
    completion.type === 'ok' && returnedAt - calledAt <= milliseconds * 1e6;
