/**
 * The producer and consumer of the `kafka` workload. Like a Kafka client, it tracks its position in each assigned key. After
 * an assignment it starts at the committed offset, as Maelstrom documents, so it may read that message again.
 *
 * A poll whose input is a map of offsets reads from exactly those and leaves the positions unchanged. The final reads use
 * this to read every log from the start.
 *
 * Source: doc/workloads.md and src/maelstrom/workload/kafka.clj of jepsen-io/maelstrom.
 */
import { compareWhole, exactly, isWhole, plus, type Whole } from '../../harness/core/history/exact-json.ts';
import type { ClientFactory, Connection } from '../../harness/core/model/target.ts';
import type { Completion, Json, JsonObject, NodeId } from '../../harness/core/model/types.ts';
import { keyFrom, textKey } from './keys.ts';
import { call } from './rpc.ts';

type Done = (completion: Completion) => void;
type Offsets = Readonly<Record<string, Whole>>;
type Polled = Readonly<Record<string, readonly (readonly [Whole, Json])[]>>;

export const kafkaClient: ClientFactory = (connection) => {
  /** The next offset of each assigned key. */
  let positions: Map<string, Whole> | undefined;
  /** The last offset polled from each key since the assignment. */
  const processed = new Map<string, Whole>();

  const assign = (node: NodeId, keys: readonly string[], done: Done): void => {
    const body = { type: 'list_committed_offsets', keys: keys.map(textKey) };
    call({ connection, node, body, parse: offsetsIn }, (completion) => {
      if (completion.type !== 'ok') return done(completion);
      const committed = completion.output as Offsets;
      // Some programs return -1 if nothing was committed.
      const starts = keys.map((key) => [key, atLeastZero(committed[key] ?? 0)] as const);
      positions = new Map(starts);
      processed.clear();
      done({ type: 'ok', output: Object.fromEntries(starts) });
    });
  };
  const poll = (node: NodeId, done: Done): void => {
    pollFrom(connection, node, Object.fromEntries(positions ?? []), (completion) => {
      if (completion.type === 'ok') {
        for (const [key, messages] of Object.entries(completion.output as Polled)) {
          const last = messages.at(-1)?.[0];
          if (last === undefined || positions?.has(key) !== true) continue;
          positions.set(key, plus(last, 1));
          processed.set(key, last);
        }
      }
      done(completion);
    });
  };
  const commit = (node: NodeId, done: Done): void => {
    const offsets = Object.fromEntries(processed);
    // Maelstrom commits only after a non-empty poll, so programs need not handle an empty commit.
    if (processed.size === 0) done({ type: 'ok', output: offsets });
    else
      call(
        { connection, node, body: { type: 'commit_offsets', offsets: toWire(offsets) }, parse: () => offsets },
        done,
      );
  };

  return {
    invoke(invocation, done) {
      const { action, input, key = '' } = invocation;
      const node = invocation.node ?? connection.node;
      if (action === 'send') send(connection, node, key, input, done);
      else if (action === 'assign') assign(node, input as readonly string[], done);
      else if (action === 'commit') commit(node, done);
      else if (!Array.isArray(input)) pollFrom(connection, node, input as Offsets, done);
      else if (positions !== undefined) poll(node, done);
      else {
        assign(node, input as readonly string[], (completion) => {
          if (completion.type === 'ok') poll(node, done);
          else done(completion);
        });
      }
    },
    close() {},
  };
};

const send = (connection: Connection, node: NodeId, key: string, msg: Json, done: Done): void =>
  call({ connection, node, body: { type: 'send', key: textKey(key), msg }, parse: offsetIn }, done);

const pollFrom = (connection: Connection, node: NodeId, offsets: Offsets, done: Done): void =>
  call({ connection, node, body: { type: 'poll', offsets: toWire(offsets) }, parse: messagesIn }, done);

const atLeastZero = (offset: Whole): Whole => (compareWhole(offset, 0) < 0 ? 0 : offset);

/** Converts offsets to the wire format. */
const toWire = (offsets: Offsets): JsonObject =>
  Object.fromEntries(Object.entries(offsets).map(([key, offset]) => [textKey(key), exactly(offset)]));

const offsetIn = ({ offset }: JsonObject): Json | undefined => (isWhole(offset) ? offset : undefined);

function offsetsIn({ offsets }: JsonObject): Json | undefined {
  const all = entriesOf(offsets);
  if (all?.every(([, offset]) => isWhole(offset)) !== true) return undefined;
  return Object.fromEntries(all.map(([key, offset]) => [keyFrom(key), offset]));
}

function messagesIn({ msgs }: JsonObject): Json | undefined {
  const isPair = (pair: Json): boolean => Array.isArray(pair) && pair.length === 2 && isWhole(pair[0]);
  const all = entriesOf(msgs)?.map(([key, list]) => [keyFrom(key), list ?? []] as const);
  if (all?.every(([, list]) => Array.isArray(list) && list.every(isPair)) !== true) return undefined;
  return Object.fromEntries(all);
}

/** The entries of a map. Some languages serialize an empty map as `null`. */
const entriesOf = (value: Json | undefined): (readonly [string, Json])[] | undefined =>
  value === null
    ? []
    : typeof value === 'object' && !Array.isArray(value)
      ? (Object.entries(value) as [string, Json][])
      : undefined;
