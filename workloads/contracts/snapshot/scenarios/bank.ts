/** What all snapshot scenarios share: transfers in the background, snapshots, and the recovery. */

import { signatureOf } from '#harness/core/exemptions/fatal-exits';
import { truncate } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls, StepControls } from '#harness/core/model/steps';
import type { History, Invocation, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import type { Random } from '#harness/core/util/random';
import type { Given, ScenarioDefinition } from '../../parts/definition.ts';
import { errorOf, injected, isOk } from '../../parts/history.ts';
import { completeHook, recoverHook } from '../../parts/hooks.ts';
import { finalExitsOf, hasWorked, insist, recoveryTime } from '../../parts/restarts.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises, Transfer } from '../options.ts';
import { balanceOf, crashes, damage, payees, payers } from '../rules/comparisons.ts';

export type Bank = ReturnType<typeof bankOf>;

interface SnapshotScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  readonly nemeses: readonly string[] | ((promises: Promises) => readonly string[]);
  /** Its usual length: so many seconds, and so many times a promised `loses`. */
  readonly takes: readonly [seconds: number, intervals: number];
  steps(bank: Bank): Promise<string>;
}

export const read: Invocation = { action: 'read', input: null };

export const scenario = ({ nemeses, takes, steps, ...rest }: SnapshotScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  plan(given) {
    const { promises } = given;
    const interval = intervalOf(promises);
    return {
      duration: seconds(takes[0]) + takes[1] * interval,
      nemeses: typeof nemeses === 'function' ? nemeses(promises) : nemeses,
      shows: ['loses'],
      async steps(controls) {
        const bank = bankOf(controls, given);
        await tryBoth(bank);
        return steps(bank);
      },
    };
  },
});

const intervalOf = ({ loses }: Promises): number => (typeof loses === 'number' ? loses : 0);

export function mayRefuse(history: History, { fallsBack }: Promises): readonly NodeId[] {
  const damaged = injected(history, ...damage);
  return damaged.length > (fallsBack ? 1 : 0) ? damaged.flatMap(({ nodes }) => nodes) : [];
}

export async function recover(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { soFar, mustServe, random } = controls;
  const isServed = (operation: Operation): boolean => {
    if (!isOk(operation)) requireStart(controls, given);
    return isOk(operation);
  };
  const canRead = hasWorked(soFar(), 'read');
  if (canRead) await mustServe(() => read, isServed);
  if (hasWorked(soFar(), 'transfer')) await mustServe(() => randomTransfer(random));
  if (mayRefuse(soFar(), given.promises).length === 0)
    await recoverHook(controls, 'snapshot', recoveryTime(given.service));
  if (canRead) await mustServe(() => read);
}

/** A node may exit while its disk is full. It must still start when there is space again. */
function requireStart(controls: RecoveryControls, { promises }: Given<Promises>): void {
  const history = controls.soFar();
  const restart = injected(history, ...crashes, ...damage).at(-1);
  const exit = finalExitsOf(history).find(({ at }) => restart !== undefined && at > restart.from);
  if (exit === undefined || mayRefuse(history, promises).length > 0) return;
  const down = `exited when it was started again (${truncate(exit.name ?? 'no output', 300)})`;
  controls.failRecovery({ nodes: [exit.node], waited: 0, down, signature: signatureOf(exit) });
}

export const randomTransfer = (random: Random, from = payers, to = payees): Invocation => ({
  action: 'transfer',
  input: { from: random.pick(from), to: random.pick(to), amount: random.int(1, 9) },
});

const clients = 4;

function bankOf(controls: StepControls, given: Given<Promises>) {
  const { send, random, clientNodes, sleep, now, giveUp } = controls;
  const interval = intervalOf(given.promises);
  const patience = recoveryTime(given.service);
  const newTransfer = (): Invocation => randomTransfer(random);
  const transfer = (): Promise<Operation> => send({ ...newTransfer(), node: random.pick(clientNodes) });
  const together = (work: () => Promise<void>) => Promise.all(Array.from({ length: clients }, work));

  async function succeed(invocation: Invocation): Promise<Operation> {
    const last = await insist(controls, invocation, patience);
    return isOk(last) ? last : giveUp(`\`${last.action}\` kept failing (${errorOf(last.completion)})`);
  }
  /** Has this many transfers acknowledged. */
  async function fill(count: number): Promise<void> {
    let left = count;
    await together(async () => {
      while (left > 0) {
        left--;
        const sent = await transfer();
        if (!isOk(sent)) await succeed(newTransfer());
      }
    });
  }
  /** Sends transfers until the work is done. A client stops at an unknown outcome, because each one weakens the check. */
  async function underLoad<Result>(work: () => Promise<Result>): Promise<Result> {
    const startedAt = now();
    let isDone = false;
    const load = together(async () => {
      while (!isDone) {
        const { completion } = await transfer();
        if (completion.type === 'info') return;
        // Slowing down keeps the history small if the work takes long.
        await sleep((now() - startedAt) / 20);
      }
    });
    const result = await sleep(milliseconds(random.int(2, 10))).then(work);
    isDone = true;
    await load;
    return result;
  }
  return {
    ...controls,
    ...given,
    interval,
    patience,
    newTransfer,
    transfer,
    fill,
    underLoad,
    readBack: () => succeed(read),
    /** Has a snapshot taken during transfers: by the hook, or else by the service itself. */
    async save(): Promise<void> {
      await fill(controls.vary(20, 27, 45));
      await underLoad(() => (given.has('snapshot') ? completeHook(controls, 'snapshot') : sleep(interval)));
    },
  };
}

async function tryBoth(bank: Bank): Promise<void> {
  const before = await tryOut(bank, () => read);
  const { from, to, amount } = (await tryOut(bank, bank.newTransfer)).input as Transfer;
  const after = await bank.readBack();
  const gainOf = (account: string): number => balanceOf(after, account) - balanceOf(before, account);
  if (gainOf(from) <= -amount && gainOf(to) >= amount) return;
  throw new Refusal(
    `The operation \`transfer\` moved ${amount} from ${from} to ${to}, but in \`read\` they changed by ${gainOf(from)} and ${gainOf(to)}.`,
    'Check that `read` returns the current balance of each account by its name, also before its first transfer unless that balance is 0.',
  );
}
