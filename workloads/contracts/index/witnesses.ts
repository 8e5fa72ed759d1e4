/** How the search puts the optional operations and promises of a table to the test. */

import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import type { History, Invocation, NodeId, Operation } from '#harness/core/model/types';
import { alongside } from '../../search/background.ts';
import type { FaultChoice } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { measuredUnder, untested } from '../../search/witnesses/aims.ts';
import { type Call, errorsOf, operationCall } from '../../search/witnesses/calls.ts';
import { isOk } from '../parts/history.ts';
import { worstCrash } from '../parts/promises.ts';
import { recoveryTime } from '../parts/restarts.ts';
import { lagPausesOf } from './model.ts';
import { lagOf } from './options.ts';
import { rebuildHookOf, rebuildsIn } from './rebuild-hook.ts';
import { rows, type Table } from './scenarios/table.ts';

/** A text is as long as its number says. */
export const longText = { from: 1000, to: 40_000 };

/** An index needs equal numbers, and a watch distinct ones. */
export const takesLongTexts = ({ has }: Table): boolean => !['find', 'range', 'watch'].some(has);

/** The load leaves this row alone, so that a long text is there through each later crash and upgrade. */
export const rowOfLongText = rows.at(-1) as string;

const amidBatches = 'crash-amid-batches';

export function promiseTestsOf(table: Table): Required<Pick<Generation, 'calls' | 'aims' | 'faults'>> {
  const { atomicBatches, searchableDuringRebuild } = table.promises;
  return {
    calls: [
      ...operationCalls(table),
      ...(takesLongTexts(table) ? [longWrite(table)] : []),
      ...(lagOf(table.promises) > 0 ? [searchAfterRecovery(table)] : []),
      ...(searchableDuringRebuild ? [searchDuringRebuild(table)] : []),
    ],
    aims: atomicBatches ? [measuredUnder(table, 'atomicBatches', amidBatches, 'no crash interrupted a batch')] : [],
    faults: atomicBatches ? [crashAmidBatches(table)] : [],
  };
}

function operationCalls(table: Table): Call[] {
  const { has, random, send, searches, newBulk } = table;
  const anySearch = (action: string) => (): Invocation => random.pick(searches.filter((one) => one.action === action));
  // `clear` comes first, so that the table is not empty when the round ends. A store need not tell a watch of each row that it clears.
  const invocations: Record<string, () => Invocation> = {
    ...(!has('watch') && { clear: () => newBulk('clear') }),
    writeMany: () => newBulk('writeMany'),
    rollBack: () => newBulk('rollBack'),
    deleteMany: () => newBulk('deleteMany'),
    delete: () => ({ action: 'delete', key: random.pick(rows), input: null }),
    find: anySearch('find'),
    range: anySearch('range'),
  };
  return Object.entries(invocations)
    .filter(([action]) => has(action))
    .map(([action, invocationOf]) => operationCall(action, (node) => send({ ...invocationOf(), node })));
}

export const writeLongText = (
  { send, random, clientNodes }: Table,
  node = clientNodes[0] as NodeId,
): Promise<Operation> =>
  send({ action: 'write', key: rowOfLongText, input: random.int(longText.from, longText.to), node });

const isLongWrite = ({ action, input }: Operation): boolean => action === 'write' && Number(input) >= longText.from;

/** A store that rejects the request itself, as with HTTP 413, has a limit on the size of its values. */
const longWrite = (table: Table): Call => ({
  name: 'write',
  attempt: (node) => writeLongText(table, node),
  isSeenIn: ({ operations }) =>
    operations.filter(isLongWrite).some((one) => isOk(one) || hasErrorKind(one.completion, 'bad-request')),
  lackIn: ({ operations }) =>
    `no \`write\` of a text of over 1 KB succeeded${errorsOf(operations.filter(isLongWrite))}`,
});

/** After a crash, an index has `recoverWithin` to catch up. Only then does `lag` apply again. */
function searchAfterRecovery(table: Table): Call {
  const { soFar, sleep, now, succeed, newWrite, compare, service } = table;
  const pausesIn = (history: History): Interval[] =>
    lagPausesOf(history, recoveryTime(service)).map(({ from, until }) => ({ from, to: until }));
  return {
    name: 'lag',
    async attempt() {
      await sleep(Math.max(0, ...pausesIn(soFar()).map(({ to }) => to - now())));
      for (const key of rows.slice(0, 8)) await succeed(newWrite(key));
      await compare();
    },
    isSeenIn(history) {
      // A crash before this part of the history counts too.
      const pauses = pausesIn(soFar());
      const isOutside = ({ calledAt }: Operation): boolean =>
        !pauses.some(({ from, to }) => from <= calledAt && calledAt < to);
      const successes = history.operations.filter((one) => isOk(one) && isOutside(one));
      const write = successes.find(({ action }) => action === 'write');
      return write !== undefined && successes.some(({ action, index }) => action === 'find' && index > write.index);
    },
    lackIn: () => untested('lag', 'no search followed a write, other than within `recoverWithin` after a crash'),
  };
}

function searchDuringRebuild(table: Table): Call {
  const { hook, ask, random, searches, sleep } = table;
  const searching = { pause: () => milliseconds(1), perform: () => ask(random.pick(searches)) };
  async function attempt(node: NodeId): Promise<void> {
    const rebuild = hook({ action: rebuildHookOf(table), input: null, node });
    await Promise.all([alongside(table, [searching], () => rebuild), sleep(0).then(searching.perform)]);
  }
  const metRebuild = (history: History): boolean =>
    rebuildsIn(history).some(({ from, until }) =>
      history.operations.some(
        ({ action, calledAt }) => ['find', 'range'].includes(action) && from <= calledAt && calledAt <= until,
      ),
    );
  return {
    name: 'searchableDuringRebuild',
    attempt,
    isSeenIn: metRebuild,
    lackIn: () => untested('searchableDuringRebuild', 'no search was sent during a rebuild'),
  };
}

/** Batches follow each other without a pause, so the crash meets one. */
function crashAmidBatches(table: Table): FaultChoice {
  const { ask, newBulk, random, sleep, tryInject, promises } = table;
  const batches = { pause: () => 0, perform: () => ask(newBulk('writeMany')) };
  async function crash(): Promise<InjectedFault | undefined> {
    await sleep(random.int(milliseconds(5), milliseconds(50)));
    return tryInject(random.pick(['kill', worstCrash(promises.survives)]), { target: 'all' });
  }
  return { kind: amidBatches, restarts: true, inject: () => alongside(table, [batches], crash) };
}
