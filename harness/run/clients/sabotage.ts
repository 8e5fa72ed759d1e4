/**
 * Tests the checkers by making clients misbehave as a broken system would: a read returns an old value, a write is
 * acknowledged but never sent, or a write is sent twice. The checkers must detect it.
 */

import type { Recorder } from '../../core/history/history.ts';
import { effectIn } from '../../core/model/effects.ts';
import type { Client, Connection, Effect, Sabotage, Workload } from '../../core/model/target.ts';
import { type Invocation, type Nanos, sabotageNote } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import { createMemory, type Exchange, type Memory } from './sabotage-memory.ts';

export const descriptions: Readonly<Record<Sabotage, readonly [singular: string, plural: string, what: string]>> = {
  'stale-read': ['read', 'reads', 'answered with an old value'],
  'lost-write': ['write', 'writes', 'acknowledged and never sent'],
  'double-write': ['write', 'writes', 'sent twice'],
};

/** For example: `3 writes sent twice`. */
export function sabotageText(sabotage: Sabotage, count: number): string {
  const [singular, plural, what] = descriptions[sabotage];
  return `${count} ${count === 1 ? singular : plural} ${what}`;
}

/** The share of eligible operations that are sabotaged. */
const share = 0.08;
/** The delay before a write is sent again, long enough for other clients to write in between. */
const minDelay: Nanos = 20_000_000;
const maxDelay: Nanos = 400_000_000;

export interface Saboteur {
  /** @param open creates a second client, which sends the duplicates */
  client(inner: Client, connection: Connection, open: () => Client): Client;
  /** The number of sabotaged operations. */
  count(): number;
}

export function createSaboteur(
  sabotage: Sabotage,
  workload: Workload,
  { random, recorder }: { readonly random: Random; readonly recorder: Recorder },
): Saboteur {
  const memory = createMemory();
  let count = 0;
  const effectOf = (invocation: Invocation): Effect => effectIn(workload, invocation);
  const record = ({ now, node }: Connection, { action, key, input }: Invocation): void => {
    count++;
    const data = { sabotage, action, ...(key === undefined ? {} : { key }), input };
    recorder.event({ at: now(), node, kind: 'note', name: sabotageNote, data });
  };
  return {
    count: () => count,
    client(inner, connection, open) {
      const context = { inner, connection, open, memory, random, effectOf, record, workload };
      return { 'stale-read': staleReads, 'lost-write': lostWrites, 'double-write': doubleWrites }[sabotage](context);
    },
  };
}

interface SabotageContext {
  readonly inner: Client;
  readonly connection: Connection;
  readonly workload: Workload;
  readonly memory: Memory;
  readonly random: Random;
  open(): Client;
  effectOf(invocation: Invocation): Effect;
  record(connection: Connection, invocation: Invocation): void;
}

function staleReads({ inner, connection, memory, random, effectOf, record }: SabotageContext): Client {
  return {
    invoke(invocation, done) {
      inner.invoke(invocation, (completion) => {
        if (completion.type !== 'ok' || effectOf(invocation) !== 'read') return done(completion);
        const exchange: Exchange = { invocation, output: completion.output };
        const old = random.chance(share) ? memory.olderThan(exchange, random) : undefined;
        memory.recordRead(exchange);
        if (old === undefined) return done(completion);
        record(connection, invocation);
        done({ type: 'ok', output: old });
      });
    },
    close: () => inner.close(),
  };
}

function lostWrites({ inner, connection, workload, memory, random, effectOf, record }: SabotageContext): Client {
  return {
    invoke(invocation, done) {
      const writes = ['write', 'repeatable-write'].includes(effectOf(invocation));
      // An effect that was only guessed from the name may belong to a result that checkers rely on, such as an offset.
      const isDeclared = workload.effects?.[invocation.action] !== undefined;
      const answer = writes && random.chance(share) ? memory.predictAcknowledgement(invocation, isDeclared) : undefined;
      if (answer !== undefined) {
        record(connection, invocation);
        connection.after(answer.latency, () => done({ type: 'ok', output: answer.output }));
        return;
      }
      const since = connection.now();
      inner.invoke(invocation, (completion) => {
        if (writes && completion.type === 'ok')
          memory.recordWrite({ invocation, output: completion.output }, connection.now() - since);
        done(completion);
      });
    },
    close: () => inner.close(),
  };
}

function doubleWrites({ inner, connection, open, random, effectOf, record }: SabotageContext): Client {
  let second: Client | undefined;
  let isBusy = false;
  let isClosed = false;
  const resend = (invocation: Invocation): void => {
    if (isClosed) return;
    second ??= open();
    second.invoke(invocation, ({ type }) => {
      isBusy = false;
      if (type === 'ok' && !isClosed) record(connection, invocation);
    });
  };
  return {
    invoke(invocation, done) {
      inner.invoke(invocation, (completion) => {
        if (completion.type === 'ok' && !isBusy && effectOf(invocation) === 'write' && random.chance(share)) {
          isBusy = true;
          connection.after(random.int(minDelay, maxDelay), () => resend(invocation));
        }
        done(completion);
      });
    },
    close() {
      isClosed = true;
      inner.close();
      second?.close();
    },
  };
}
