/**
 * The models that `linearizable` can check. Each adapter lists its actions and translates operations for porcupine-ts.
 *
 * A failed operation had no effect and is dropped. The exception is `cas-register-observed`, in which a failed cas observed
 * another value. Some histories get different verdicts under the two readings.
 */
import {
  type AppendListInput,
  appendList,
  type CasRegisterInput,
  type CounterInput,
  casRegister,
  counter,
  type KeyValueInput,
  keyValue,
  type LogInput,
  log,
  type MultiRegisterInput,
  multiRegister,
  type RegisterInput,
  register,
  type SetInput,
  set,
} from 'pitchpole/porcupine-ts';
import type { Json } from '../../harness/core/model/types.ts';
import { lockModels } from './lock-models.ts';
import { adapter, failed, list, type ModelAdapter, readOf } from './model-adapter.ts';
import { queueModels } from './queue-models.ts';

/** One object for all reads saves memory in a large history. */
const readInput = { action: 'read' } as const;

const casAdapter = (about: string, failedCas: 'nothing' | 'observation'): ModelAdapter =>
  adapter<Json, CasRegisterInput<Json>, Json>({
    about,
    actions: ['read', 'write', 'cas'],
    model: casRegister<Json>({ initial: null, failedCas }),
    startingWith: (initial) => casRegister<Json>({ initial, failedCas }),
    stateOf: (output) => output,
    translate(operation) {
      const { action, input, completion } = operation;
      if (action === 'read') return readOf(readInput, operation);
      if (action === 'write') return failed(operation) ? undefined : { input: { action, value: input } };
      const [from = null, to = null] = list(input);
      if (completion.type !== 'fail') return { input: { action: 'cas', from, to }, output: true };
      return failedCas === 'observation' ? { input: { action: 'cas', from, to }, output: false } : undefined;
    },
  });

/** By the names used in workloads, history headers and `--model`. */
export const models: Readonly<Record<string, ModelAdapter>> = {
  register: adapter<Json, RegisterInput<Json>, Json>({
    about: 'a single value that is read and written; initially null',
    actions: ['read', 'write'],
    model: register<Json>({ initial: null }),
    startingWith: (initial) => register<Json>({ initial }),
    stateOf: (output) => output,
    translate(operation) {
      if (operation.action === 'read') return readOf({ action: 'read' }, operation);
      return failed(operation) ? undefined : { input: { action: 'write', value: operation.input } };
    },
  }),
  'cas-register': casAdapter('a register with compare-and-set; a failed cas had no effect', 'nothing'),
  'cas-register-observed': casAdapter('like cas-register, but a failed cas observed another value', 'observation'),
  'append-list': adapter<readonly Json[], AppendListInput<Json>, readonly Json[] | number>({
    about: 'an append-only list; initially empty',
    actions: ['append', 'read'],
    model: appendList<Json>(),
    stateOf: (output) => (typeof output === 'number' ? [] : output),
    hadState(inputs, state) {
      const appended = inputs.flatMap((input) => (input.action === 'append' ? [input.value] : []));
      return JSON.stringify(appended.slice(0, state.length)) === JSON.stringify(state);
    },
    translate(operation) {
      if (operation.action === 'append') {
        return failed(operation) ? undefined : { input: { action: 'append', value: operation.input } };
      }
      const read = readOf({ action: 'read' as const }, operation);
      return read && { input: read.input, output: list(read.output) };
    },
  }),
  set: adapter<readonly Json[], SetInput<Json>, readonly Json[] | boolean>({
    about: 'a set of values; initially empty',
    actions: ['add', 'remove', 'read'],
    model: set<Json>(),
    stateOf: (output) => (typeof output === 'boolean' ? [] : sorted(output)),
    hadState: setHadState,
    translate(operation) {
      const { action, input } = operation;
      if (action === 'add' || action === 'remove')
        return failed(operation) ? undefined : { input: { action, value: input } };
      const read = readOf({ action: 'read' as const }, operation);
      if (read === undefined) return undefined;
      // The order matters only in messages, which cut a long list short.
      const values = list(read.output);
      return { input: read.input, output: values.length > 10_000 ? values : sorted(values) };
    },
  }),
  'key-value': adapter<string, KeyValueInput, string>({
    about: 'strings under keys, with append; initially empty',
    actions: ['get', 'put', 'append'],
    model: keyValue(),
    translate(operation) {
      const { action, input, key = '' } = operation;
      if (action === 'get') {
        const read = readOf({ action, key } as const, operation);
        return read && { input: read.input, output: String(read.output ?? '') };
      }
      if (failed(operation)) return undefined;
      return { input: { action: action === 'put' ? 'put' : 'append', key, value: String(input) } };
    },
  }),
  counter: adapter<number, CounterInput, number>({
    about: 'a counter; initially 0',
    actions: ['add', 'read'],
    model: counter(),
    translate(operation) {
      if (operation.action === 'add') {
        return failed(operation) ? undefined : { input: { action: 'add', by: Number(operation.input ?? 1) } };
      }
      const read = readOf({ action: 'read' as const }, operation);
      return read && { input: read.input, output: Number(read.output) };
    },
  }),
  log: adapter<readonly Json[], LogInput<Json>, Json | number>({
    about:
      'an ordered log: an append returns its offset, and a read returns the value at an offset or null; initially empty',
    actions: ['append', 'read'],
    model: log<Json>(),
    translate(operation) {
      const { action, input, completion } = operation;
      if (action === 'read') return readOf({ action, at: Number(input) }, operation);
      if (failed(operation)) return undefined;
      const offset = completion.type === 'ok' && typeof completion.output === 'number' ? completion.output : undefined;
      return { input: { action: 'append', value: input }, output: offset };
    },
  }),
  ...queueModels,
  ...lockModels,
  'multi-register': adapter<Readonly<Record<string, Json>>, MultiRegisterInput<Json>, readonly (Json | undefined)[]>({
    about: 'registers that are accessed in transactions; initially 0; a read of nil is ignored',
    actions: ['txn', 'transaction'],
    model: multiRegister<Json>({ initial: {}, otherwise: 0 }),
    startingWith: (otherwise) => multiRegister<Json>({ initial: {}, otherwise }),
    translate({ input, completion }) {
      if (completion.type === 'fail') return undefined;
      const steps = list(input).map((step) => {
        const [word, key, value = null] = list(step);
        return word === 'read' || word === 'r'
          ? { action: 'read' as const, key: String(key) }
          : { action: 'write' as const, key: String(key), value };
      });
      const seen =
        completion.type === 'ok' ? list(completion.output).map((step) => list(step)[2] ?? undefined) : undefined;
      return { input: { action: 'transaction', steps }, output: seen };
    },
  }),
};

function sorted(values: readonly Json[]): readonly Json[] {
  // The default order compares as text, and the text of a number is its JSON.
  if (values.every((value) => typeof value === 'number')) return values.map(String).sort().map(Number);
  const keyed = values.map((value) => ({ value, text: JSON.stringify(value) }));
  return keyed.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ value }) => value);
}

/** Counts the elements by which the set differs from `state` after each input. */
function setHadState(inputs: readonly SetInput<Json>[], state: readonly Json[]): boolean {
  const idOf = (value: Json): number | string => (typeof value === 'number' ? value : JSON.stringify(value));
  const wanted = new Set(state.map(idOf));
  if (wanted.size < state.length) return false;
  const present = new Set<number | string>();
  let differences = wanted.size;
  for (const input of inputs) {
    if (differences === 0) break;
    if (input.action !== 'add' && input.action !== 'remove') continue;
    const [id, isAdd] = [idOf(input.value), input.action === 'add'];
    if (present.has(id) === isAdd) continue;
    if (isAdd) present.add(id);
    else present.delete(id);
    differences += wanted.has(id) === isAdd ? -1 : 1;
  }
  return differences === 0;
}
