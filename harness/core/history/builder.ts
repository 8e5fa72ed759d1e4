import type { History, HistoryHeader, Operation } from '../model/types.ts';
import { defined } from '../util/defined.ts';
import { createLog, type HistoryLine, stillOpen } from './history.ts';

export interface Builder {
  add(line: HistoryLine): void;
  /** The operation with this index, if it has been invoked and has not returned. */
  pending(index: number): Operation | undefined;
  /** Call it after the last line. */
  history(): History;
}

type InvokeLine = Extract<HistoryLine, { readonly t: 'invoke' }>;

/** Rebuilds a history from its lines, which the caller must have validated. */
export function createBuilder(header: HistoryHeader): Builder {
  const log = createLog(header);
  const { operations } = log.history();
  let unreturned = 0;
  const pending = (index: number): Operation | undefined => {
    const operation = operations[index];
    return Number.isNaN(operation?.returnedAt) ? operation : undefined;
  };
  return {
    pending,
    add(line) {
      switch (line.t) {
        case 'header':
          break;
        case 'invoke':
          log.add(operationOf(line));
          unreturned++;
          break;
        case 'return':
          log.complete(line.index, line.completion, line.at);
          unreturned--;
          break;
        case 'fault': {
          const { t: _, ...fault } = line;
          log.fault(fault);
          break;
        }
        case 'heal':
          log.heal(line.id, line.until, line.healed);
          break;
        case 'observe': {
          const { t: _, ...observation } = line;
          log.observe(observation);
          break;
        }
        case 'event': {
          const { t: _, ...event } = line;
          log.event(event);
          break;
        }
        case 'message': {
          const { t: _, ...message } = line;
          log.message(message);
          break;
        }
        case 'call': {
          const { t: _, ...call } = line;
          log.call(call);
          break;
        }
        case 'end':
          log.end(line.at);
          break;
      }
    },
    history() {
      for (let index = operations.length - 1; unreturned > 0 && index >= 0; index--) {
        const operation = pending(index);
        if (operation === undefined) continue;
        const { returnedAt: _, ...withoutReturn } = operation;
        log.add(withoutReturn);
        unreturned--;
      }
      return log.history();
    },
  };
}

/**
 * One literal for each usual shape, because fields that are added to an object take extra memory. For the same reason,
 * `returnedAt` is there from the start, as NaN.
 */
function operationOf(invoked: InvokeLine): Operation {
  const { index, process, node, action, key, input, phase, at: calledAt, due: dueAt } = invoked;
  const completion = stillOpen;
  const returnedAt = Number.NaN;
  if (dueAt !== undefined) {
    return { index, process, node, action, input, calledAt, completion, ...defined({ key, phase }), dueAt, returnedAt };
  }
  if (key === undefined) {
    return phase === undefined
      ? { index, process, node, action, input, calledAt, completion, returnedAt }
      : { index, process, node, action, input, calledAt, completion, phase, returnedAt };
  }
  return phase === undefined
    ? { index, process, node, action, input, calledAt, completion, key, returnedAt }
    : { index, process, node, action, input, calledAt, completion, key, phase, returnedAt };
}
