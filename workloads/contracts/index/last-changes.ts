/**
 * Makes each kind of change the last one before a crash. Under load, the sync of the next write would also save a `delete` or a `clear`
 * that the store had acknowledged too early.
 */

import type { History, Invocation } from '#harness/core/model/types';
import { canInject, type FaultChoice } from '../../search/faults.ts';
import { type Aim, untested } from '../../search/witnesses/aims.ts';
import { injected, isOk } from '../parts/history.ts';
import { worstCrash } from '../parts/promises.ts';
import { inBatches } from '../parts/rows/rows.ts';
import { rows, type Table } from './scenarios/table.ts';
import { takesLongTexts, writeLongText } from './witnesses.ts';

const kind = 'crash-after-each-change';
const changes = ['clear', 'deleteMany', 'delete', 'writeMany', 'write'] as const;

type Change = (typeof changes)[number];

/** Runs the work while the load sends nothing. */
export type Alone = (work: () => Promise<void>) => Promise<void>;

/** A store need not tell a watch of each row that it clears. Empty if there is only `write`, which is last before most crashes. */
function changesOf({ has, promises }: Table): Change[] {
  const own = changes.filter((change) => has(change) && !(change === 'clear' && has('watch')));
  return own.length > 1 && promises.survives !== 'nothing' ? own : [];
}

export function testsOfLastChanges(table: Table, alone: Alone): { aims: Aim[]; faults: FaultChoice[] } {
  const own = changesOf(table);
  const crash = worstCrash(table.promises.survives);
  // The witness of `survives` says why this world lacks that crash.
  if (own.length === 0 || !canInject(table, crash)) return { aims: [], faults: [] };
  const missingIn = (history: History): Change[] =>
    own.filter((change) => !lastChangesIn(history, crash).includes(change));
  const aim: Aim = {
    name: 'survives after each change',
    means: { do: 'fault', kind },
    isSeenIn: (history) => missingIn(history).length === 0,
    lackIn: (history) =>
      untested('survives', `no crash came right after a successful \`${missingIn(history)[0] ?? own[0]}\``),
  };
  async function inject(): Promise<undefined> {
    await alone(async () => {
      for (const change of own) await crashAfter(table, change, crash);
      if (own.includes('clear') && takesLongTexts(table)) await writeLongText(table);
    });
  }
  return { aims: [aim], faults: [{ kind, inject }] };
}

async function crashAfter(table: Table, change: Change, crash: string): Promise<void> {
  const { newBulk, newWrite, succeed, ask, cluster } = table;
  const [key] = rows as [string];
  const single: Invocation = change === 'write' ? newWrite(key) : { action: change, key, input: null };
  const invocation = change === 'write' || change === 'delete' ? single : newBulk(change);
  // To remove an empty row would show nothing.
  const removed = change === 'deleteMany' ? (invocation.input as string[]) : [key];
  await inBatches(removed, (one) => succeed(newWrite(one)));
  await ask(invocation);
  const whole = crash === 'power' && cluster.simulatesPrograms && { tears: 'no' };
  const fault = await table.tryInject(crash, { target: 'all', ...whole });
  await fault?.heal();
  await table.finishRebuild();
  await table.compare();
}

function lastChangesIn(history: History, crash: string): string[] {
  const sent = history.operations.filter(({ action }) => changes.some((change) => change === action));
  return injected(history, crash).flatMap(({ from }) => {
    const last = sent.findLast(({ calledAt }) => calledAt < from);
    return last !== undefined && isOk(last) ? last.action : [];
  });
}
