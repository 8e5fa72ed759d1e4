/** Reads from the requests of a flow which data two clients can share, and which values can be changed. */

import { isWrite } from '#harness/core/calls/effects';
import { type RequestEdit, stepInputOf, stepNameOf } from '#harness/core/model/flow-step';
import type { Call, JsonPath } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { leavesOf, valueAt } from '#harness/service/json';
import { isInsert, tableOf } from '../calls/traffic.ts';
import type { Execution, StepProfile } from '../model.ts';
import { mayLock } from './holds.ts';

/** `$1` is a placeholder, and no value. */
const wordsOf = (value: unknown): readonly string[] => String(value).match(/(?<![$\w-])\w[\w-]*/g) ?? [];
const wordsIn = (value: unknown): readonly string[] => [...leavesOf(value)].flatMap(([, leaf]) => wordsOf(leaf));

/** Whether the URL or body has a value from the other's output. A token in a header says who asks, and not for what. */
function refersTo({ sent }: StepProfile, { step, operation }: StepProfile): boolean {
  if (!sent?.uses.has(stepNameOf(step))) return false;
  const returned = new Set(wordsIn(operation.completion.output));
  return sent.parts === undefined || wordsIn(sent.parts).some((word) => returned.has(word));
}

/** Of the first `count` steps, those that create or change something to which later requests refer, such as a product. */
export function sharedAmong(steps: readonly StepProfile[], count: number): readonly string[] {
  const isShared = (one: StepProfile): boolean => steps.some((other) => refersTo(other, one) || refersTo(one, other));
  return steps
    .slice(0, count)
    .filter(isShared)
    .map(({ step }) => step);
}

/** Whether a repeat of the step only makes a second thing, such as another cart, which `next` does not use. */
export function onlyCreatesAnother(profile: StepProfile, next: StepProfile, { operations, calls }: Execution): boolean {
  const [repeat] = operations;
  const firstOutput = stepInputOf(repeat ?? {})?.outputs[stepNameOf(profile.step)];
  const secondOutput = repeat?.completion.output;
  const ids = placesOfIds(profile, next);
  const returnsNewIds =
    ids.length > 0 && ids.every((path) => valueAt(firstOutput, path) !== valueAt(secondOutput, path));
  return returnsNewIds && firstWritesOfTables(calls).every(isInsert);
}

/** The places in the step's output whose values `next` sends. */
function placesOfIds({ operation }: StepProfile, next: StepProfile): readonly JsonPath[] {
  const sent = wordsIn(next.sent?.parts);
  const leaves = [...leavesOf(operation.completion.output)];
  return leaves.filter(([, leaf]) => sent.includes(String(leaf))).map(([path]) => path);
}

function firstWritesOfTables(calls: readonly Call[]): readonly Call[] {
  const byTable = groupsOf(calls.filter(isWrite), (call) => tableOf(call) ?? '');
  return byTable.map(([first]) => first);
}

/** For each kind of statement that locks several rows one by one, the values that tell the first from the last. */
export const lockedInTurn = ({ calls }: Pick<StepProfile, 'calls'>): readonly (readonly [string[], string[]])[] =>
  groupsOf(calls.filter(mayLock), ({ label }) => label).flatMap((same) => {
    const first = wordsOf(same[0].request);
    const last = wordsOf(same.at(-1)?.request);
    const isSameStatement = first.length === last.length;
    const differing = (words: readonly string[]): string[] =>
      words.filter((_, at) => isSameStatement && first[at] !== last[at]);
    return same.length > 1 ? [[differing(first), differing(last)] as const] : [];
  });

/** Reverses the lists whose items the step locks in turn. Without a list, swaps two such values, as the accounts of a transfer. */
export function reversalOf(profile: Pick<StepProfile, 'calls' | 'sent'>): RequestEdit | undefined {
  const turns = lockedInTurn(profile);
  const lists = listsIn(profile.sent?.parts?.body, ['body']);
  if (turns.length > 0 && lists.length > 0) return { do: 'reverse', at: lists };
  const leaves = [...leavesOf(profile.sent?.parts)];
  const placeOf = (word: string | undefined) => leaves.find(([, leaf]) => String(leaf) === word)?.[0];
  // The condition, and so the ID, comes last in a statement.
  const places = turns.flatMap(([first, last]) =>
    first.map((word, at) => [placeOf(word), placeOf(last[at])]).toReversed(),
  );
  for (const [first, last] of places) if (first && last) return { do: 'swap', at: [first, last] };
  return undefined;
}

function listsIn(value: unknown, path: JsonPath): readonly JsonPath[] {
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value) && value.length > 1) return [path];
  return Object.entries(value).flatMap(([key, item]) => listsIn(item, [...path, key]));
}

/** Such as `5` or `5.00`. Ten digits or more are a time or an ID. */
const wholeAmount = /^[1-9]\d{0,8}(\.0+)?$/;

/** Sets one number of an earlier request, which may be a stock or a capacity, to what a single request takes. */
export function loweringsOf(earlier: readonly StepProfile[], to: number) {
  return earlier.flatMap(({ step, sent }) => {
    const used = earlier.filter((other) => sent?.uses.has(stepNameOf(other.step)));
    const ids = used.flatMap(({ operation }) => wordsIn(operation.completion.output));
    return [...leavesOf(sent?.parts?.body, ['body'])]
      .filter(([, leaf]) => wholeAmount.test(String(leaf)) && Number(leaf) > to)
      .filter(([, leaf]) => !ids.includes(String(leaf)))
      .map(([path, leaf]) => ({ step, from: Number(leaf), edit: { do: 'set', at: [path], to } as const }));
  });
}
