/** What all index scenarios share: writers, searches, and the comparison of the whole index with the table. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls, StepControls } from '#harness/core/model/steps';
import type { Invocation, Nanos, Operation } from '#harness/core/model/types';
import { isKnown } from '#harness/core/test/known';
import { Refusal } from '#harness/core/util/errors';
import type { Given, ScenarioDefinition } from '../../parts/definition.ts';
import { errorOf, isOk } from '../../parts/history.ts';
import { completeHook, hasSucceeded, recoverHook } from '../../parts/hooks.ts';
import { hasWorked, insist, recoveryTime } from '../../parts/restarts.ts';
import { rereadMissing } from '../../parts/rows/lost-writes.ts';
import { mustDelete } from '../../parts/rows/must-delete.ts';
import { inBatches } from '../../parts/rows/rows.ts';
import { tryOut } from '../../parts/try-out.ts';
import { model } from '../model.ts';
import { lagOf, type Promises } from '../options.ts';
import { rebuildHookOf, rebuildsIn } from '../rebuild-hook.ts';
import { rowByRow } from '../rules/bulk.ts';
import { keysIn, lateWrites, matches } from '../rules/mismatches.ts';

export type Table = ReturnType<typeof tableOf>;

interface IndexScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  nemeses?(promises: Promises): readonly string[];
  takes(given: Given<Promises>): Nanos;
  steps(table: Table): Promise<string>;
}

export const scenario = ({ nemeses, takes, steps, ...rest }: IndexScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  plan: (given) => ({
    duration: takes(given) + lagOf(given.promises),
    nemeses: nemeses?.(given.promises) ?? [],
    shows: ['lag'],
    async steps(controls) {
      const table = tableOf(controls, given);
      await tryAll(table);
      await inBatches(rows, (key) => table.succeed(table.newWrite(key)));
      return steps(table);
    },
  }),
});

export const rows = Array.from({ length: 48 }, (_, number) => `k${number}`);
/** 0 is falsy, and the others are prefixes of each other, or have another order as text or as bytes. */
const numbers = [0, 1, 2, 9, 10, 11, 100, 256];
const ranges = [
  { from: 0, to: 1000 },
  { from: 2, to: 10 },
  { from: 3, to: 99 },
  { from: 11, to: 11 },
];
const firstUniqueNumber = 1000;
const clients = 6;
/** Libraries take another path above some size, such as building the index again. */
const bulkSizes = [1, 2, 3, 5, 8, 16, 40];

export type BulkAction = 'writeMany' | 'deleteMany' | 'clear' | 'rollBack';

export async function recover(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { soFar, mustServe } = controls;
  if (!['write', 'read', 'find'].filter(given.has).every((action) => hasWorked(soFar(), action))) return;
  const has = (action: string): boolean => hasWorked(soFar(), action);
  const table = tableOf(controls, { ...given, has }, (invocation) => mustServe(() => invocation));
  await table.readAll();
  await rereadMissing(controls, rowByRow(soFar()));
  await recoverHook(controls, rebuildHookOf(given), recoveryTime(given.service));
  await table.finishRebuild();
  await table.compare();
  await table.succeed(table.newWrite('k0'));
  await table.compare();
  await mustDelete(controls, { key: 'k0' });
}

/** @param mustServe replaces the usual way to repeat an operation, which gives up in the end */
function tableOf(
  controls: StepControls,
  given: Given<Promises>,
  mustServe?: (invocation: Invocation) => Promise<Operation>,
) {
  const { send, random, clientNodes, sleep, now, soFar, giveUp } = controls;
  const { has, promises, service } = given;
  const searches: readonly Invocation[] = [
    ...(has('find') ? numbers : []).map((input) => ({ action: 'find', input })),
    ...(has('range') ? ranges : []).map((input) => ({ action: 'range', input })),
  ];
  const ask = (invocation: Invocation): Promise<Operation> => send({ ...invocation, node: random.pick(clientNodes) });
  // A number that is written only once tells which write an event is of. An index needs equal ones.
  let lastNumber = firstUniqueNumber + soFar().operations.length * rows.length;
  const numberOf = (among: readonly number[]): number =>
    has('watch') && !has('find') ? ++lastNumber : random.pick(among);
  const newWrite = (key: string): Invocation => ({ action: 'write', key, input: numberOf(numbers) });
  const change = (key: string, deleteShare = 0.25): Promise<Operation> =>
    ask(has('delete') && random.chance(deleteShare) ? { action: 'delete', key, input: null } : newWrite(key));

  function newBulk(action: BulkAction): Invocation {
    if (action === 'clear') return { action, input: null };
    const keys = random.shuffle(rows).slice(0, random.pick(bulkSizes));
    if (action === 'deleteMany') return { action, input: keys };
    const values = random.pick([numbers, [random.pick(numbers)]]);
    return { action, input: keys.map((key) => ({ key, value: numberOf(values) })) };
  }

  async function succeed(invocation: Invocation): Promise<Operation> {
    if (mustServe !== undefined) return mustServe(invocation);
    const first = await ask(invocation);
    const last = isOk(first) ? first : await insist(controls, invocation, recoveryTime(service));
    return isOk(last) ? last : giveUp(`\`${last.action}\` kept failing (${errorOf(last.completion)})`);
  }
  const readAll = (): Promise<Operation[]> => inBatches(rows, (key) => succeed({ action: 'read', key, input: null }));
  /** The searches come first, so that a short lag shows. */
  async function agrees(): Promise<boolean> {
    const results = await inBatches(searches, succeed);
    const table = await readAll();
    return results.every((search) => {
      const expected = table.filter(({ completion }) => matches(search, completion.output)).map(({ key }) => key);
      return keysIn(search).toSorted().join() === expected.sort().join();
    });
  }
  return {
    ...controls,
    ...given,
    searches,
    ask,
    newWrite,
    newBulk,
    change,
    succeed,
    readAll,
    /** Repeats an interrupted rebuild. The service may refuse searches and writes until it has an index again. */
    async finishRebuild(): Promise<void> {
      const last = rebuildsIn(soFar()).at(-1);
      if (last === undefined || hasSucceeded(last)) return;
      await readAll();
      await inBatches(searches, ask);
      await completeHook(controls, String(last.options.action));
    },
    /** Waits until the whole index agrees with the table. Call it after each step, because the next write may repair an entry. */
    async compare(): Promise<void> {
      for (const startedAt = now(); ; await sleep(milliseconds(100) + (now() - startedAt) / 4)) {
        const hasAgreed = await agrees();
        if (hasAgreed) return;
        if (now() - startedAt < lagOf(promises)) continue;
        const isLate = now() - startedAt > recoveryTime(service) + lagOf(promises) + lateWrites;
        const anomalies = model(given).flatMap((checker) => checker.check(soFar()).anomalies);
        const hasNew = anomalies.some((anomaly) => !isKnown(anomaly, soFar().header.changed?.known));
        // With a known failure they may never agree, and the steps must still get to their faults.
        if (anomalies.length > 0 && !hasNew && (isLate || lagOf(promises) === 0)) return;
        if (isLate || hasNew) giveUp('the index did not come to agree with the table');
      }
    },
    /** Writes the rows in turn, and searches, until the work is done. A writer stops at an unknown outcome, and leaves that row as it is. */
    async underLoad<Result>(work: () => Promise<Result>): Promise<Result> {
      const [startedAt, queue] = [now(), random.shuffle(rows)];
      let isDone = false;
      // Slowing down keeps the history small if the work takes long.
      const pause = (): Promise<void> => sleep(Math.max(0, now() - startedAt - milliseconds(300)) / 10);
      const write = async (): Promise<void> => {
        for (; !isDone; await pause()) {
          const key = queue.shift() as string;
          const { type } = (await change(key)).completion;
          if (type === 'info') return;
          if (type === 'fail') await sleep(milliseconds(20));
          queue.push(key);
        }
      };
      const search = async (): Promise<void> => {
        if (searches.length === 0) return;
        for (; !isDone; await pause()) await Promise.all([ask(random.pick(searches)), sleep(milliseconds(5))]);
      };
      const load = Promise.all([search(), ...Array.from({ length: clients }, write)]);
      const result = await sleep(milliseconds(random.int(5, controls.vary(20, 40, 80)))).then(work);
      isDone = true;
      await load;
      return result;
    },
  };
}

async function tryAll(table: Table): Promise<void> {
  const { has, searches, promises, within, ask } = table;
  const [key, input] = ['k0', 11];
  const hint = 'Check its path, and the field that it takes from the answer. `get` returns null for a 404.';
  await tryOut(table, () => ({ action: 'write', key, input }));
  const { output } = (await tryOut(table, () => ({ action: 'read', key, input: null }))).completion;
  if (output !== input)
    throw new Refusal(`The operation \`read\` returned ${output} after \`write\` had stored ${input}.`, hint);
  for (const action of ['find', 'range'].filter(has)) {
    const search = searches.find((one) => one.action === action && matches(one, input)) as Invocation;
    await tryOut(table, () => search);
    const isFound = await within(lagOf(promises) + seconds(15), () =>
      ask(search).then((one) => isOk(one) && keysIn(one).includes(key)),
    );
    // A range that misses a row which `find` returns is for the checker to report.
    if (!isFound && action === 'find')
      throw new Refusal(
        `The operation \`find\` never returned ${key} after \`write\` had stored ${input} in it.`,
        hint,
      );
  }
  if (has('delete')) await tryOut(table, () => ({ action: 'delete', key, input: null }));
}
