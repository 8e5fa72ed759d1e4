/** Parts of resolutions: what an operator does, and when all was well again where that is more than whether calls are answered. */

import { servedAgain } from '../../../harness/core/measure/series.ts';
import type { Resolution } from '../../../harness/core/model/target.ts';
import type { Completion, Operation, VariantSettings } from '../../../harness/core/model/types.ts';
import { defined } from '../../../harness/core/util/defined.ts';

/** For nodes whose settings are `adjustable`: all of them, or those of one role. */
export const changeSettings = (change: VariantSettings, role?: string): Resolution['act'] => ({
  nemesis: 'operator',
  options: { ...defined({ role }), command: { change }, undo: {} },
});

const well: Completion = { type: 'ok', output: null };
const ill: Completion = { type: 'info', error: 'not as it should be' };

/** @param isWell of an operation; undefined where it says nothing */
export const wellAgain =
  (isWell: (operation: Operation) => boolean | undefined, share = 0.9): NonNullable<Resolution['recoveredAt']> =>
  ({ operations }, since) => {
    const judged = operations.flatMap((operation): Operation[] => {
      const found = isWell(operation);
      return found === undefined ? [] : [{ ...operation, completion: found ? well : ill }];
    });
    return servedAgain({ operations: judged }, since, share);
  };

/** Answered, and no later than that. */
export const answeredWithin =
  (milliseconds: number) =>
  ({ completion, calledAt, returnedAt = Number.POSITIVE_INFINITY }: Operation): boolean =>
    completion.type === 'ok' && returnedAt - calledAt <= milliseconds * 1e6;
