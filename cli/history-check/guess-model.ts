/**
 * What the operations of a history act on, where neither its format nor anybody says: found from their values, and not only
 * from their names.
 *
 * There may be two answers. Jepsen's library has weaker checks for some objects, and a history does not say
 * which was meant. So whoever judges has to ask both before it convicts.
 */

import { isJepsens } from '../../checkers/durability/kafka-of-jepsen.ts';
import { balancesOf } from '../../checkers/models/jepsen-workloads.ts';
import { models } from '../../checkers/models/models.ts';
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import type { Format } from '../../harness/histories/formats/detect.ts';

/** The likeliest first; none where nothing fits. */
export function modelsOf(format: Format, { operations, header }: History): readonly string[] {
  if (format === 'pitchpole') return header.model === undefined ? [] : [header.model];
  const actions = new Set(operations.map(({ action }) => action));
  const isOnly = (...names: readonly string[]): boolean => [...actions].every((action) => names.includes(action));
  if (operations.some(isJepsens)) return ['kafka'];
  if (isOnly('txn')) return modelsOfTransactions(operations);
  if (format === 'jepsen-log' && isOnly('read', 'write', 'cas')) return ['cas-register-observed'];
  if (format === 'kv-log') return ['key-value'];

  const outputs = operations.flatMap(({ action, completion }) =>
    action === 'read' && completion.type === 'ok' && completion.output !== null ? [completion.output] : [],
  );
  const isEach = (is: (output: Json) => boolean): boolean => outputs.length > 0 && outputs.every(is);
  if (isOnly('read', 'transfer') && (actions.has('transfer') || isEach(isBalances))) return ['bank'];
  if (isOnly('insert') && operations.every(({ input }) => isPairOfRows(input))) return ['g2'];
  if (isOnly('read-init', 'read', 'write') && actions.has('read-init')) return ['causal'];
  if (isOnly('generate')) return ['unique-ids'];
  if (isOnly('echo')) return ['echo'];
  if (isOnly('broadcast', 'read') && actions.has('broadcast')) return ['broadcast'];
  if (isOnly('send', 'poll', 'assign', 'commit')) return ['kafka'];
  // Who marks the last reads has promised nothing of those before.
  if (isOnly('add', 'read') && operations.some(({ phase }) => phase === 'final')) {
    return isEach(Array.isArray) ? ['g-set'] : ['pn-counter'];
  }
  if (isOnly('read', 'write', 'cas')) return modelsOfRegister(operations, outputs);
  if (isOnly('add', 'read') && isEach(Array.isArray)) return ['set', 'set-full'];
  if (isOnly('enqueue', 'dequeue')) return ['queue', 'total-queue'];
  const candidates = [
    ...['mutex', 'queue', 'key-value'],
    ...(isEach(Array.isArray) ? ['append-list', 'set'] : []),
    ...(isEach((output) => typeof output === 'number') ? ['counter'] : []),
  ];
  const found = candidates.find((name) => [...actions].every((action) => models[name]?.actions.includes(action)));
  return found === undefined ? [] : [found];
}

/** For `convert`, which writes one down. */
export const modelOf = (format: Format, history: History): string | undefined => modelsOf(format, history)[0];

const isBalances = (value: Json): boolean => !Array.isArray(value) && balancesOf(value) !== undefined;

/** `[3 nil]` or `[nil 3]`, or the same under a key. */
function isPairOfRows(value: Json): boolean {
  if (!Array.isArray(value) || value.length !== 2) return false;
  const [first = null, second = null] = value as readonly Json[];
  return (first === null) !== (second === null) || isPairOfRows(second);
}

/** A register returns what was written to it; who reads a list of what was written reads something else. */
function modelsOfRegister(operations: readonly Operation[], outputs: readonly Json[]): readonly string[] {
  const compound = outputs.filter((output) => typeof output === 'object');
  if (compound.length === 0) return ['cas-register'];
  const written = new Set(
    operations.flatMap(({ action, input }) => {
      if (action === 'write') return [JSON.stringify(input)];
      return action === 'cas' && Array.isArray(input)
        ? (input as readonly Json[]).map((one) => JSON.stringify(one))
        : [];
    }),
  );
  if ([...written].some((text) => /^[[{]/.test(text))) return ['cas-register'];
  // Of a long run often only a part is kept, so some of what was read may have no write.
  const isList = (output: Json): boolean =>
    Array.isArray(output) && (output.length === 0 || output.some((one: Json) => written.has(JSON.stringify(one))));
  return written.size > 0 && outputs.every(isList) ? ['causal-reverse'] : [];
}

/** By the first word of each step: `append` and `r`, `w` and `r`, `read` and `write`. */
function modelsOfTransactions(operations: readonly Operation[]): readonly string[] {
  const verbs = new Set<Json | undefined>();
  let lists = false;
  for (const { input, completion } of operations) {
    for (const steps of [input, completion.type === 'ok' ? completion.output : null]) {
      if (!Array.isArray(steps)) continue;
      for (const step of steps as readonly Json[]) {
        const [verb, , value] = Array.isArray(step) ? (step as readonly Json[]) : [];
        verbs.add(verb);
        lists ||= verb === 'r' && Array.isArray(value);
      }
    }
  }
  const isOnly = (...words: readonly string[]): boolean =>
    [...verbs].every((verb) => words.some((word) => word === verb));
  if (isOnly('append', 'r')) return [verbs.has('append') || lists ? 'list-append' : 'rw-register'];
  if (isOnly('w', 'r')) return isLongFork(operations) ? ['rw-register', 'long-fork'] : ['rw-register'];
  return isOnly('read', 'write') ? ['multi-register'] : [];
}

/** Each key is written once and alone, and whoever reads reads several. */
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
