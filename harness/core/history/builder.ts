import type { Completion, History, HistoryHeader, Json, Nanos, Operation } from '../model/types.ts';
import { defined } from '../util/defined.ts';
import { createLog, type HistoryLine } from './history.ts';

export interface Builder {
  add(line: HistoryLine): void;
  /** The input of an operation that has not returned yet. */
  inputOf(index: number): Json | undefined;
  history(): History;
}

type InvokeLine = Extract<HistoryLine, { readonly t: 'invoke' }>;

/** Rebuilds a history from its lines, which the caller must have validated. */
export function createBuilder(header: HistoryHeader): Builder {
  const log = createLog(header);
  const pending = new Map<number, InvokeLine>();
  return {
    inputOf: (index) => pending.get(index)?.input,
    add(line) {
      switch (line.t) {
        case 'header':
          break;
        case 'invoke':
          pending.set(line.index, line);
          break;
        case 'return': {
          const invoked = pending.get(line.index);
          if (invoked === undefined) throw new Error(`operation ${line.index} returned before it was invoked`);
          pending.delete(line.index);
          log.add(operationOf(invoked, line.completion, line.at), line.at);
          break;
        }
        case 'strike': {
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
      for (const { index, process, node, action, key, input, phase, at, due } of pending.values()) {
        log.invoke(index, process, node, action, key, input, phase, at, due);
      }
      return log.history();
    },
  };
}

/** One literal for each usual shape, because fields that are added to an object take extra memory. */
function operationOf(invoked: InvokeLine, completion: Completion, returnedAt: Nanos): Operation {
  const { index, process, node, action, key, input, phase, at: calledAt, due: dueAt } = invoked;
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
