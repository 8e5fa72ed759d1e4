/** What the steps do with a key-value store. Each written value is unique, and a deletion is recorded as a write of null. */
import { z } from 'zod';
import { commonestError } from '#harness/core/measure/serving';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { calledIn } from '#workloads/lib/timeline';
import type { Call, FunctionRule } from '../definition.ts';
import { isOk } from '../history.ts';
import { tryOut } from '../try-out.ts';
import { createNewKeys, manyKeys } from './key-names.ts';

export const rowOperations = {
  read: { isRead: true, returns: z.number().nullable().describe('the number that was written, or null') },
  write: {},
  delete: { isOptional: true },
} satisfies Record<string, FunctionRule>;

export const withDeletes =
  (call: Call): Call =>
  (invocation) =>
    call(invocation.action === 'write' && invocation.input === null ? { ...invocation, action: 'delete' } : invocation);

export interface Rows extends StepControls {
  /** The keys that a write was sent for. */
  keys(): string[];
  /** At least half of them are random, so that every shard gets some. */
  newKey(): string;
  /** A new key, the newest one or any older one. */
  someKey(): string;
  /** Writes a new value, or sometimes deletes the key. Default: `someKey`. */
  change(node: NodeId, key?: string, mayDelete?: boolean): Promise<Operation>;
  /** Sees each operation succeed, and then writes this many new keys. @param lag how long a read may miss a write */
  fill(node: NodeId, count: number, lag: Nanos): Promise<string[]>;
  /** Repeats an operation until it succeeds, or gives up. */
  insist(invocationOf: () => Invocation): Promise<Operation>;
  /** Calls a hook until it succeeds, as an operator would, or gives up. */
  repeatHook(invocation: Parameters<StepControls['hook']>[0]): Promise<void>;
  /** Starts `work` at this interval, unless `most` are running. The result stops that, and waits for those. */
  every(interval: Nanos, most: number, work: (isStopped: () => boolean) => Promise<unknown>): () => Promise<void>;
}

const hookAttempts = 5;

/** @param patience how long `insist` tries */
export function rowsOf(controls: StepControls, canDelete: boolean, patience: Nanos): Rows {
  const { random, send, sleep, within, giveUp, now } = controls;
  const keys = new Set<string>();
  let lastValue = 0;
  const writeOf = (node: NodeId, key: string, input: number | null = ++lastValue): Invocation => {
    keys.add(key);
    return { action: 'write', key, input, node };
  };
  const rows: Rows = {
    ...controls,
    keys: () => [...keys],
    newKey: createNewKeys(random, controls.vary(0, 0.3, 0.5)),
    someKey() {
      if (random.chance(keys.size < manyKeys ? 0.4 : 0.1)) return rows.newKey();
      return random.pick([...keys].slice(random.chance(0.4) ? -1 : 0));
    },
    change: (node, key = rows.someKey(), mayDelete = true) =>
      send(
        canDelete && mayDelete && keys.has(key) && random.chance(0.2) ? writeOf(node, key, null) : writeOf(node, key),
      ),
    async fill(node, count, lag) {
      const { key = '', input } = await tryOut(controls, () => writeOf(node, rows.newKey()));
      const expect = async (value: unknown, action: string): Promise<void> => {
        const read = () => tryOut(controls, () => ({ action: 'read', key, input: null, node }));
        const wasRead = await within(lag + seconds(2), async () => (await read()).completion.output === value);
        if (wasRead) return;
        const problem = `\`read\` did not return ${value} after \`${action}\`, even without faults`;
        // Both functions have just found that key, so the service has kept what it claims to have deleted.
        if (action === 'delete' && (await read()).completion.output === input) controls.giveUp(problem);
        throw new Refusal(
          `The operation ${problem}.`,
          'Check that both use `key`, and that `read` returns null for a missing one.',
        );
      };
      await expect(input, 'write');
      if (canDelete) {
        // The error names the action of the first attempt.
        await tryOut({ ...controls, send: () => send(writeOf(node, key, null)) }, () => ({ action: 'delete', input }));
        await expect(null, 'delete');
      }
      const filled = Array.from({ length: count }, rows.newKey);
      await inBatches(filled, (one) => rows.insist(() => writeOf(node, one)));
      return filled;
    },
    async insist(invocationOf) {
      for (const deadline = now() + patience; ; await sleep(milliseconds(200))) {
        const one = await send(invocationOf());
        if (isOk(one)) return one;
        if (now() > deadline) return giveUp(`\`${one.action}\` kept failing at ${one.node} (${commonestError([one])})`);
      }
    },
    async repeatHook(invocation) {
      for (let attempt = 1; ; attempt++) {
        const outcome = await controls.hook(invocation);
        if (outcome.type === 'ok') return;
        if (attempt === hookAttempts)
          giveUp(`the hook \`${invocation.action}\` did not succeed in ${attempt} calls (${outcome.error})`);
        await sleep(seconds(attempt));
      }
    },
    every(interval, most, work) {
      const running = new Set<Promise<unknown>>();
      let isStopped = false;
      void (async () => {
        for (; !isStopped; await sleep(interval)) {
          if (running.size >= most) continue;
          const one: Promise<unknown> = work(() => isStopped).finally(() => running.delete(one));
          running.add(one);
        }
      })();
      return async () => {
        isStopped = true;
        await Promise.all(running);
      };
    },
  };
  return rows;
}

export async function inBatches<Item, Result>(
  items: readonly Item[],
  work: (item: Item) => Promise<Result>,
  size = 8,
): Promise<Result[]> {
  const results: Result[] = [];
  while (results.length < items.length)
    results.push(...(await Promise.all(items.slice(results.length, results.length + size).map(work))));
  return results;
}

/** The keys that a write was sent for since then. */
export function keysWrittenSince({ operations }: History, from: Nanos): string[] {
  const recent = calledIn(operations, { from, to: Number.POSITIVE_INFINITY });
  return [...new Set(recent.filter(({ action }) => action === 'write').map(({ key = '' }) => key))];
}

/** No operation has written this value or a larger one, because values count up from 1. */
export const unusedValue = ({ soFar }: StepControls): number => soFar().operations.length + 1;
