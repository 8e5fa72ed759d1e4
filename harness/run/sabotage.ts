/**
 * Would this test notice? The clients of a run lie now and then, as a broken system would: a read returns an old value, a write is
 * acknowledged and never sent, or is sent twice. Whoever checks the answers has to object.
 *
 * Each kind is a flaw of its own, made from the patterns that are there: its flawed variant is the same run with such clients, and the
 * fixed one has honest ones. So it is run, stored, replayed and told as every other flaw is.
 */
import type { Recorder } from '../core/history/history.ts';
import type { Client, Connection, Effect, FailurePattern, Flaw, Sabotage, Workload } from '../core/model/target.ts';
import { type Invocation, type Json, type Nanos, sabotageNote } from '../core/model/types.ts';
import type { Random } from '../core/util/random.ts';
import { type Asked, createMemory, type Memory } from './sabotage-memory.ts';

const lies: Readonly<Record<Sabotage, readonly [one: string, many: string, what: string]>> = {
  'stale-read': ['read', 'reads', 'answered with an old value'],
  'lost-write': ['write', 'writes', 'acknowledged and never sent'],
  'double-write': ['write', 'writes', 'sent twice'],
};

/** For people: `3 writes sent twice`. */
export function liesText(sabotage: Sabotage, count: number): string {
  const [one, many, what] = lies[sabotage];
  return `${count} ${count === 1 ? one : many} ${what}`;
}

/** The same pattern with lying clients in place of its flaws: for each scenario that it has, all kinds. */
export function sabotaged(pattern: FailurePattern): FailurePattern {
  return { ...pattern, flaws: sabotagesOf(pattern), controls: [], claims: [] };
}

export const isSabotaged = ({ flaws }: FailurePattern): boolean => flaws.some(({ sabotage }) => sabotage !== undefined);

/** Flaws that differ only in their switches have one scenario, and one is enough. */
export function sabotagesOf({ flaws, controls = [] }: FailurePattern): readonly Flaw[] {
  const tests = controls.length > 0 ? controls : flaws.filter(({ scenario }, place) => isFirst(flaws, scenario, place));
  return tests.flatMap(({ name, scenario, inDocker }) =>
    (Object.keys(lies) as Sabotage[]).map((sabotage) => ({
      name: tests.length === 1 ? sabotage : `${name}-${sabotage}`,
      about: `clients lie: now and then a ${lies[sabotage][0]} is ${lies[sabotage][2]}`,
      ...{ switches: {}, expect: ['any breach'], sabotage, scenario },
      ...(inDocker === undefined ? {} : { inDocker }),
    })),
  );
}

const isFirst = (flaws: readonly Flaw[], scenario: Flaw['scenario'], place: number): boolean =>
  flaws.findIndex((other) => other.scenario === scenario) === place;

/** Of so many that could be, one is. */
const share = 0.08;
/** A second time comes this much later, when others may have written since. */
const soonest: Nanos = 20_000_000;
const latest: Nanos = 400_000_000;

export interface Saboteur {
  /** @param open makes another client of the same kind, for what is sent twice */
  client(honest: Client, connection: Connection, open: () => Client): Client;
  /** How often the clients have lied. */
  count(): number;
}

export function createSaboteur(
  sabotage: Sabotage,
  workload: Workload,
  { random, recorder }: { readonly random: Random; readonly recorder: Recorder },
): Saboteur {
  const memory = createMemory();
  let count = 0;
  const effectOf = ({ action, input }: Invocation): Effect => workload.effects?.[action] ?? effectByName(action, input);
  const tell = ({ now, node }: Connection, { action, key, input }: Invocation): void => {
    count++;
    const data = { sabotage, action, ...(key === undefined ? {} : { key }), input };
    recorder.event({ at: now(), node, kind: 'note', name: sabotageNote, data });
  };
  return {
    count: () => count,
    client(honest, connection, open) {
      const parts = { honest, connection, open, memory, random, effectOf, tell };
      return { 'stale-read': staleReads, 'lost-write': lostWrites, 'double-write': doubleWrites }[sabotage](parts);
    },
  };
}

interface Parts {
  readonly honest: Client;
  readonly connection: Connection;
  readonly memory: Memory;
  readonly random: Random;
  open(): Client;
  effectOf(invocation: Invocation): Effect;
  tell(connection: Connection, invocation: Invocation): void;
}

function staleReads({ honest, connection, memory, random, effectOf, tell }: Parts): Client {
  return {
    invoke(invocation, done) {
      honest.invoke(invocation, (completion) => {
        if (completion.type !== 'ok' || effectOf(invocation) !== 'read') return done(completion);
        const asked: Asked = { invocation, output: completion.output };
        const old = random.chance(share) ? memory.olderThan(asked, random) : undefined;
        memory.answered(asked);
        if (old === undefined) return done(completion);
        tell(connection, invocation);
        done({ type: 'ok', output: old });
      });
    },
    close: () => honest.close(),
  };
}

function lostWrites({ honest, connection, memory, random, effectOf, tell }: Parts): Client {
  return {
    invoke(invocation, done) {
      const writes = ['write', 'repeatable-write'].includes(effectOf(invocation));
      const answer = writes && random.chance(share) ? memory.usualAnswer(invocation) : undefined;
      if (answer !== undefined) {
        tell(connection, invocation);
        connection.after(answer.took, () => done({ type: 'ok', output: answer.output }));
        return;
      }
      const since = connection.now();
      honest.invoke(invocation, (completion) => {
        if (writes && completion.type === 'ok')
          memory.acknowledged({ invocation, output: completion.output }, connection.now() - since);
        done(completion);
      });
    },
    close: () => honest.close(),
  };
}

function doubleWrites({ honest, connection, open, random, effectOf, tell }: Parts): Client {
  let second: Client | undefined;
  let isBusy = false;
  let isClosed = false;
  const again = (invocation: Invocation): void => {
    if (isClosed) return;
    second ??= open();
    second.invoke(invocation, ({ type }) => {
      isBusy = false;
      if (type === 'ok' && !isClosed) tell(connection, invocation);
    });
  };
  return {
    invoke(invocation, done) {
      honest.invoke(invocation, (completion) => {
        if (completion.type === 'ok' && !isBusy && effectOf(invocation) === 'write' && random.chance(share)) {
          isBusy = true;
          connection.after(random.int(soonest, latest), () => again(invocation));
        }
        done(completion);
      });
    },
    close() {
      isClosed = true;
      honest.close();
      second?.close();
    },
  };
}

const reading = /^(read|get|list|find|poll|query|scan|fetch|search|load|count)/i;
const writing =
  /^(write|put|set|cas|swap|add|append|insert|update|upsert|delete|remove|increment|decrement|enqueue|send|publish|push|transfer|create|save|store|deposit|withdraw)/i;

/** What an action does where its workload does not say it. Of a transaction its steps decide. */
function effectByName(action: string, input: Json): Effect {
  if (action === 'txn' && Array.isArray(input)) {
    const reads = (input as readonly Json[]).map((step) => Array.isArray(step) && (step as readonly Json[])[0] === 'r');
    return reads.every(Boolean) ? 'read' : reads.some(Boolean) ? 'none' : 'write';
  }
  if (reading.test(action)) return 'read';
  return writing.test(action) ? 'write' : 'none';
}
