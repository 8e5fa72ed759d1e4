/** Clients that lie, around an honest one of a register that is kept in memory. */
import { expect, test } from 'vitest';
import type { Client, Connection, Effect, Sabotage, Workload } from '../core/model/target.ts';
import { type Completion, type Invocation, type Json, type NodeEvent, sabotageNote } from '../core/model/types.ts';
import { createRandom } from '../core/util/random.ts';
import { workloads } from './notebook.fixture.ts';
import { createSaboteur } from './sabotage.ts';

interface Done {
  readonly invocation: Invocation;
  readonly completion: Completion;
  /** What the register held then. */
  readonly held: Json;
}

/** Writes 1, 2, 3 … and reads after each; what is to be done later is done before the next operation. */
function drive(sabotage: Sabotage, effects?: Readonly<Record<string, Effect>>) {
  let held: Json = 0;
  const sent: Invocation[] = [];
  const events: NodeEvent[] = [];
  const later: (() => void)[] = [];
  const honest = (): Client => ({
    invoke(invocation, done) {
      sent.push(invocation);
      if (invocation.action === 'write') held = invocation.input;
      done({ type: 'ok', output: invocation.action === 'write' ? null : held });
    },
    close() {},
  });
  const connection = { node: 'n1', now: () => 0, after: (_: number, act: () => void) => later.push(act) };
  const workload: Workload = { ...workloads.adds, ...(effects === undefined ? {} : { effects }) };
  const recorder = { event: (event: NodeEvent) => events.push(event) };
  const saboteur = createSaboteur(sabotage, workload, { random: createRandom(1), recorder } as never);
  const client = saboteur.client(honest(), connection as unknown as Connection, honest);
  const done: Done[] = [];
  for (let value = 1; value <= 300; value++) {
    for (const invocation of [
      { action: 'write', input: value },
      { action: 'read', input: null },
    ]) {
      client.invoke(invocation, (completion) => done.push({ invocation, completion, held }));
      for (const act of later.splice(0)) act();
    }
  }
  expect(done).toHaveLength(600);
  expect(events.map(({ name }) => name)).toEqual(Array(saboteur.count()).fill(sabotageNote));
  return { done, sent, count: saboteur.count() };
}

const writesIn = (sent: readonly Invocation[]): Json[] =>
  sent.filter(({ action }) => action === 'write').map(({ input }) => input);

test('a read returns what the register held before the last two writes', () => {
  const { done, sent, count } = drive('stale-read');
  const old = done.filter(
    ({ invocation, completion, held }) =>
      invocation.action === 'read' && completion.type === 'ok' && completion.output !== held,
  );
  expect(count).toBeGreaterThan(5);
  expect(old).toHaveLength(count);
  for (const { completion, held } of old)
    expect((completion as { output: number }).output).toBeLessThan((held as number) - 1);
  expect(writesIn(sent)).toHaveLength(300);
});

test('a write is acknowledged as others are, and never sent', () => {
  const { done, sent, count } = drive('lost-write');
  expect(count).toBeGreaterThan(5);
  expect(writesIn(sent)).toHaveLength(300 - count);
  const answers = done.filter(({ invocation }) => invocation.action === 'write').map(({ completion }) => completion);
  expect(answers).toEqual(Array(300).fill({ type: 'ok', output: null }));
});

test('a write is sent twice, but not where twice is as good as once', () => {
  const { sent, count } = drive('double-write');
  expect(count).toBeGreaterThan(5);
  const writes = writesIn(sent);
  expect(writes).toHaveLength(300 + count);
  expect(new Set(writes).size).toBe(300);
  expect(drive('double-write', { write: 'repeatable-write' }).count).toBe(0);
});
