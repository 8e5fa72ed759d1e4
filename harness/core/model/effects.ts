/** What an operation does to the data. No verdict depends on it. */

import type { Effect, Workload } from './target.ts';
import type { Invocation, Json } from './types.ts';

const readActions = /^(read|get|list|find|poll|query|scan|fetch|search|load|count|watch$)/i;
const writeActions =
  /^(write|put|set|cas|swap|add|append|insert|update|upsert|delete|remove|increment|decrement|enqueue|send|publish|push|transfer|create|save|store|deposit|withdraw)/i;

export const effectIn = ({ effects }: Pick<Workload, 'effects'>, invocation: Invocation): Effect =>
  effects?.[invocation.action] ?? effectByName(invocation);

/** Whether it changes nothing. A read that may be stale is declared to have the effect `none`. */
export function onlyReads(workload: Pick<Workload, 'effects'>, invocation: Invocation): boolean {
  const effect = effectIn(workload, invocation);
  return (effect === 'none' ? effectByName(invocation) : effect) === 'read';
}

/** Guesses the effect of an action that the workload does not declare. A transaction's effect depends on its steps. */
function effectByName({ action, input }: Invocation): Effect {
  if (action === 'txn' && Array.isArray(input)) {
    const reads = (input as readonly Json[]).map((step) => Array.isArray(step) && (step as readonly Json[])[0] === 'r');
    return reads.every(Boolean) ? 'read' : reads.some(Boolean) ? 'none' : 'write';
  }
  if (readActions.test(action)) return 'read';
  return writeActions.test(action) ? 'write' : 'none';
}
