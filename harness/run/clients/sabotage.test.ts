/** Sabotages a correct client of an in-memory register. */
import { expect, test } from 'vitest';
import { workloads } from '#targets/catalogue/notebook.fixture';
import type { Client, Connection, Effect, Sabotage, Workload } from '../../core/model/target.ts';
import { type Completion, type Invocation, type Json, type NodeEvent, sabotageNote } from '../../core/model/types.ts';
import { createRandom } from '../../core/util/random.ts';
import { createSaboteur } from './sabotage.ts';

interface Done {
  readonly invocation: Invocation;
  readonly completion: Completion;
  /** The register's value at that time. */
  readonly stored: Json;
}

/** Writes 1, 2, 3 … and reads after each write. Delayed actions run before the next operation. */
function drive(sabotage: Sabotage, effects?: Readonly<Record<string, Effect>>) {
  let stored: Json = 0;
  const sent: Invocation[] = [];
  const events: NodeEvent[] = [];
  const later: (() => void)[] = [];
  const correct = (): Client => ({
    invoke(invocation, done) {
      sent.push(invocation);
      if (invocation.action === 'write') stored = invocation.input;
      done({ type: 'ok', output: invocation.action === 'write' ? null : stored });
    },
    close() {},
  });
  const connection = { node: 'n1', now: () => 0, after: (_: number, act: () => void) => later.push(act) };
  const workload: Workload = { ...workloads.adds, ...(effects === undefined ? {} : { effects }) };
  const recorder = { event: (event: NodeEvent) => events.push(event) };
  const saboteur = createSaboteur(sabotage, workload, { random: createRandom(1), recorder } as never);
  const client = saboteur.client(correct(), connection as unknown as Connection, correct);
  const done: Done[] = [];
  for (let value = 1; value <= 300; value++) {
    for (const invocation of [
      { action: 'write', input: value },
      { action: 'read', input: null },
    ]) {
      client.invoke(invocation, (completion) => done.push({ invocation, completion, stored }));
      for (const act of later.splice(0)) act();
    }
  }
  expect(done).toHaveLength(600);
  expect(events.map(({ name }) => name)).toEqual(Array(saboteur.count()).fill(sabotageNote));
  return { done, sent, count: saboteur.count() };
}

const writesIn = (sent: readonly Invocation[]): Json[] =>
  sent.filter(({ action }) => action === 'write').map(({ input }) => input);

test('a stale read returns a value from before the last two writes', () => {
  const { done, sent, count } = drive('stale-read');
  const old = done.filter(
    ({ invocation, completion, stored }) =>
      invocation.action === 'read' && completion.type === 'ok' && completion.output !== stored,
  );
  expect(count).toBeGreaterThan(5);
  expect(old).toHaveLength(count);
  for (const { completion, stored } of old)
    expect((completion as { output: number }).output).toBeLessThan((stored as number) - 1);
  expect(writesIn(sent)).toHaveLength(300);
});

test('a lost write is acknowledged like any other, but never sent', () => {
  const { done, sent, count } = drive('lost-write');
  expect(count).toBeGreaterThan(5);
  expect(writesIn(sent)).toHaveLength(300 - count);
  const answers = done.filter(({ invocation }) => invocation.action === 'write').map(({ completion }) => completion);
  expect(answers).toEqual(Array(300).fill({ type: 'ok', output: null }));
});

test('a write is sent twice, unless it is idempotent', () => {
  const { sent, count } = drive('double-write');
  expect(count).toBeGreaterThan(5);
  const writes = writesIn(sent);
  expect(writes).toHaveLength(300 + count);
  expect(new Set(writes).size).toBe(300);
  expect(drive('double-write', { write: 'repeatable-write' }).count).toBe(0);
});
