/**
 * Infers the model of a history from its actions and values.
 *
 * Two models may fit: for some objects Jepsen has a weaker checker, and a history does not record which one was intended.
 */

import { isKafkaTransaction } from '../../checkers/durability/jepsen-kafka-logs.ts';
import { balancesOf } from '../../checkers/models/jepsen-workloads.ts';
import { models } from '../../checkers/models/models.ts';
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import type { Format } from '../../harness/histories/formats/detect.ts';

/** The models that fit, the most likely first. */
export function modelsOf(format: Format, { operations, header }: History): readonly string[] {
  if (format === 'pitchpole') return header.model === undefined ? [] : [header.model];
  const actions = new Set<string>();
  const outputs: Json[] = [];
  let reads = 0;
  // One pass, because each costs a cache miss for every operation of a large history.
  for (const operation of operations) {
    const { action, input, completion } = operation;
    if (typeof input === 'object' && input !== null && isKafkaTransaction(operation)) return ['kafka'];
    actions.add(action);
    if (action !== 'read' || completion.type !== 'ok') continue;
    reads++;
    if (completion.output !== null) outputs.push(completion.output);
  }
  const hasOnly = (...names: readonly string[]): boolean => [...actions].every((action) => names.includes(action));
  if (hasOnly('txn')) return transactionModels(operations);
  if (format === 'jepsen-log' && hasOnly('read', 'write', 'cas')) return ['cas-register-observed'];
  if (format === 'kv-log') return ['key-value'];

  const allReads = (test: (output: Json) => boolean): boolean => outputs.length > 0 && outputs.every(test);
  const isNumber = (output: Json): boolean => typeof output === 'number';
  if (hasOnly('read', 'transfer') && (actions.has('transfer') || allReads(isBalances))) return ['bank'];
  if (hasOnly('insert') && operations.every(({ input }) => isPairOfRows(input))) return ['g2'];
  if (hasOnly('read-init', 'read', 'write') && actions.has('read-init')) return ['causal'];
  if (hasOnly('generate')) return ['unique-ids'];
  if (hasOnly('echo')) return ['echo'];
  if (hasOnly('broadcast', 'read') && actions.has('broadcast')) return ['broadcast'];
  if (hasOnly('send', 'poll', 'assign', 'commit')) return ['kafka'];
  const readsSets = allReads(Array.isArray) || (reads > 0 && outputs.length === 0);
  // A workload that marks its final reads is eventually consistent: earlier reads may be stale.
  if (hasOnly('add', 'read') && operations.some(({ phase }) => phase === 'final')) {
    return readsSets ? ['g-set'] : ['pn-counter'];
  }
  if (hasOnly('read') && allReads(isNumber)) return ['cas-register', 'counter'];
  if (hasOnly('read', 'write', 'cas')) return registerModels(operations, outputs);
  // If no read succeeded, a set and a counter look alike, and the verdict is unknown for both.
  if (hasOnly('add', 'read') && actions.has('read') && reads === 0) return ['set-full'];
  if (hasOnly('add', 'read') && readsSets) return ['set', 'set-full'];
  if (hasOnly('add', 'read') && allReads(isNumber)) return ['counter', 'counter-bounds'];
  if (hasOnly('enqueue', 'dequeue')) return ['queue', 'total-queue'];
  const candidates = ['mutex', 'queue', 'key-value', ...(allReads(Array.isArray) ? ['append-list', 'set'] : [])];
  return candidates.filter((name) => hasOnly(...(models[name]?.actions ?? []))).slice(0, 1);
}

const isBalances = (value: Json): boolean => !Array.isArray(value) && balancesOf(value) !== undefined;

/** `[3 nil]` or `[nil 3]`, or the same under a key. */
function isPairOfRows(value: Json): boolean {
  if (!Array.isArray(value) || value.length !== 2) return false;
  const [first = null, second = null] = value as readonly Json[];
  return (first === null) !== (second === null) || isPairOfRows(second);
}

/** A register returns a written value. Reads that return lists of written values belong to the causal-reverse workload. */
function registerModels(operations: readonly Operation[], outputs: readonly Json[]): readonly string[] {
  if (!outputs.some((output) => typeof output === 'object')) return ['cas-register'];
  const written = new Set(
    operations.flatMap(({ action, input }) => {
      if (action === 'write') return [JSON.stringify(input)];
      return action === 'cas' && Array.isArray(input)
        ? (input as readonly Json[]).map((value) => JSON.stringify(value))
        : [];
    }),
  );
  if ([...written].some((text) => /^[[{]/.test(text))) return ['cas-register'];
  // The file may be an excerpt of a long run, so some values that were read may have no write.
  const listsWrites = (output: Json): boolean =>
    Array.isArray(output) && (output.length === 0 || output.some((value: Json) => written.has(JSON.stringify(value))));
  return written.size > 0 && outputs.every(listsWrites) ? ['causal-reverse'] : [];
}

/** Decides by the verbs of the steps: `append` and `r`, `w` and `r`, or `read` and `write`. */
function transactionModels(operations: readonly Operation[]): readonly string[] {
  const verbs = new Set<Json | undefined>();
  let [reads, readsLists] = [false, false];
  let lastVerb: Json | undefined;
  const visit = (steps: Json): void => {
    if (!Array.isArray(steps)) return;
    for (const step of steps as readonly Json[]) {
      const parts: readonly Json[] = Array.isArray(step) ? step : [];
      if (parts[0] === 'r') reads = true;
      else if (parts[0] !== lastVerb || verbs.size === 0) verbs.add(parts[0]);
      if (parts[0] !== 'r') lastVerb = parts[0];
      readsLists ||= parts[0] === 'r' && Array.isArray(parts[2]);
    }
  };
  for (const { input, completion } of operations) {
    visit(input);
    // A completion repeats the steps of its invocation. All it can add is that reads return lists.
    if (!readsLists && completion.type === 'ok' && completion.output !== input) visit(completion.output);
  }
  if (reads) verbs.add('r');
  const hasOnly = (...names: readonly (Json | undefined)[]): boolean =>
    [...verbs].every((verb) => names.includes(verb));
  if (hasOnly('append', 'r')) return [verbs.has('append') || readsLists ? 'list-append' : 'rw-register'];
  if (hasOnly('w', 'r')) return isLongFork(operations) ? ['rw-register', 'long-fork'] : ['rw-register'];
  return hasOnly('read', 'write') ? ['multi-register'] : [];
}

/** In the long-fork workload, each key is written once by a single-step transaction, and each read covers several keys. */
function isLongFork(operations: readonly Operation[]): boolean {
  const written = new Set<string>();
  let reads = 0;
  for (const { input } of operations) {
    const steps = (Array.isArray(input) ? input : []) as readonly Json[];
    const writes = steps.flatMap((step) => (Array.isArray(step) && step[0] === 'w' ? [JSON.stringify(step[1])] : []));
    if (writes.length === 0 && steps.length > 1) reads++;
    else if (writes.length !== 1 || steps.length !== 1 || written.has(writes[0] ?? '')) return false;
    written.add(writes[0] ?? '');
  }
  return reads > 0 && written.size > 1;
}
