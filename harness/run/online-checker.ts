/**
 * Runs online checkers during a run, so that it can stop at the first violation.
 *
 * It wraps the recorder and sees operations in the order in which they are recorded, so the history file always contains the
 * prefix that proves the violation.
 */
import type { Recorder } from '../core/history/history.ts';
import type { Operation } from '../core/model/types.ts';
import type { Checker, Watch } from '../core/model/verdict.ts';

export interface OnlineChecker {
  /** Use this recorder instead of the wrapped one. */
  readonly recorder: Recorder;
  /** The checker's name and its explanation, or undefined if there is no violation so far. */
  violation(): string | undefined;
}

export function createOnlineChecker(recorder: Recorder, checkers: readonly Checker[]): OnlineChecker {
  const watches = checkers.flatMap((checker): { name: string; watch: Watch }[] => {
    const watch = checker.watch?.(recorder.header);
    return watch === undefined ? [] : [{ name: checker.name, watch }];
  });
  // Most runs are checked only at the end. Skip the wrapper, so that no operation is stored twice.
  if (watches.length === 0) return { violation: () => undefined, recorder };
  const open = new Map<number, Operation>();
  let violation: string | undefined;
  const notify = (event: 'called' | 'returned', operation: Operation): void => {
    if (violation !== undefined) return;
    for (const { name, watch } of watches) {
      const because = watch[event](operation);
      if (because !== undefined) violation ??= `${name}: ${because}`;
    }
  };
  return {
    violation: () => violation,
    recorder: {
      ...recorder,
      invoke(invocation, process, node, at, phase, due) {
        const index = recorder.invoke(invocation, process, node, at, phase, due);
        const completion = { type: 'info', error: 'open' } as const;
        const operation: Operation = { ...invocation, index, process, node, calledAt: at, completion, phase };
        open.set(index, operation);
        notify('called', operation);
        return index;
      },
      complete(index, completion, at) {
        recorder.complete(index, completion, at);
        const called = open.get(index);
        open.delete(index);
        if (called === undefined) return;
        notify('returned', { ...called, completion, returnedAt: at });
      },
    },
  };
}
