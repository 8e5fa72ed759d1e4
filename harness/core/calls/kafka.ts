/**
 * Kafka. The calls are what moves a record: a produce, a fetch, a commit of offsets and the end of a transaction. Logins,
 * metadata, group membership and replication are not calls.
 */
import { type Bytes, bigEndian, cursorOf, type Parser, readLong } from './bytes.ts';
import { apis } from './kafka-layouts.ts';
import { type Row, rowsOf, showRecords } from './kafka-messages.ts';
import { type DecodedReply, type Exchanges, labelWith, type Parsers, remember } from './protocol.ts';

/** The names of topics by their IDs. A client may learn a name on one connection and use the ID on another. */
export type Topics = Map<Bytes, string>;

const maxMessage = 2 ** 30;
const saslHandshake = 17;
const replica = /^(broker-\d+-fetcher-|raft-client-)/;

interface Session {
  readonly exchanges: Exchanges;
  readonly topics: Topics;
  /** The offsets that each group has last committed. */
  readonly committed: Map<string, string>;
}

type OnReply = (rows: readonly Row[]) => void;

export function kafka(exchanges: Exchanges, topics: Topics): Parsers {
  const session: Session = { exchanges, topics, committed: new Map() };
  const pending = new Map<number, (message: Bytes) => void>();

  function* requests(): Parser {
    // After the first version of the SASL handshake, the login's messages have no header.
    for (let mayBeBare = false; !exchanges.isFull();) {
      const size = bigEndian(yield 4, 0, 4);
      if (size > maxMessage) return;
      const fields = cursorOf(yield* readLong(size));
      const [key, version, id, length] = [fields.number(2), fields.number(2), fields.number(4), fields.number(2)];
      const client = fields.bytes(length === 0xffff ? 0 : length);
      if (key > 127 || version > 31) {
        if (mayBeBare) continue;
        return;
      }
      mayBeBare = key === saslHandshake;
      const api = apis[key];
      if (api === undefined || replica.test(client)) continue;
      const isKnown = version <= api.latest;
      const isFlexible = version >= api.flexible;
      const onReply = onRequest(session, api.name, isKnown ? rowsOf(fields, api.request, version, isFlexible) : []);
      if (onReply === undefined) continue;
      remember(pending, id, (reply) => onReply(isKnown ? rowsOf(cursorOf(reply), api.reply, version, isFlexible) : []));
    }
  }

  function* replies(): Parser {
    for (;;) {
      const size = bigEndian(yield 4, 0, 4);
      if (size > maxMessage) return;
      const message = yield* readLong(size);
      const id = bigEndian(message, 0, 4);
      pending.get(id)?.(message.slice(4));
      pending.delete(id);
    }
  }

  return { requests: requests(), replies: replies() };
}

/** @param rows none if the version of the request is unknown */
function onRequest({ exchanges, topics, committed }: Session, name: string, rows: readonly Row[]): OnReply | undefined {
  const [{ acks, group = '', isCommit, replica: replicaId = 2 ** 31 } = {}] = rows;
  const topicOf = ({ topic, topicId = '' }: Row): string => topic ?? topics.get(topicId) ?? '';
  const show = (row: Row): string[] => {
    const place = `${topicOf(row)}[${row.partition}]`;
    if (row.offset !== undefined) return [`${place} offset ${row.offset}`];
    return showRecords(row.records ?? '').map((record) => `${place} ${record}`);
  };
  const textOf = (all: readonly Row[]): string => all.slice(0, maxRows).flatMap(show).join('\n');
  if (name === 'Metadata')
    return (reply) => {
      for (const { topicId, topic } of reply) if (topicId && topic) remember(topics, topicId, topic);
    };
  if (replicaId < 2 ** 31) return undefined;

  // A fetch names only the partitions that have changed since the previous one.
  const names = [...new Set(rows.map(topicOf))].sort().slice(0, 4).join(',');
  const label = labelWith(name, isCommit === undefined ? names : isCommit ? 'commit' : 'abort');
  const details = textOf(rows);
  const request = details === '' ? label : `${name} ${group && `${group} `}${details}`;
  if (acks === 0) return void exchanges.send(label, request);
  // An idle consumer commits the same offsets again and again.
  if (name === 'OffsetCommit' && rows.length <= maxRows && committed.get(group) === details) return undefined;
  const exchange = exchanges.open(label, request);
  return (reply) => {
    const error = errorOf(reply);
    if (name === 'OffsetCommit' && details !== '') remember(committed, group, error ? '' : details);
    const text = textOf(reply.filter(({ records, error: code }) => records !== '' && !code));
    if (name === 'Fetch' && reply.length > 0)
      exchanges.end(exchange, text === '' ? (error ?? { text: 'no records', isEmpty: true }) : { text });
    else exchanges.end(exchange, error ?? { text: text || 'ok' });
  };
}

const maxRows = 500;

/** The errors that faults cause. */
const errors: Readonly<Record<number, string>> = {
  3: 'UNKNOWN_TOPIC_OR_PARTITION',
  6: 'NOT_LEADER_OR_FOLLOWER',
  7: 'REQUEST_TIMED_OUT',
  16: 'NOT_COORDINATOR',
  19: 'NOT_ENOUGH_REPLICAS',
  22: 'ILLEGAL_GENERATION',
  25: 'UNKNOWN_MEMBER_ID',
  27: 'REBALANCE_IN_PROGRESS',
  45: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
  47: 'INVALID_PRODUCER_EPOCH',
  51: 'CONCURRENT_TRANSACTIONS',
  90: 'PRODUCER_FENCED',
};

function errorOf(rows: readonly Row[]): DecodedReply | undefined {
  const code = rows.find(({ error }) => error)?.error;
  return code === undefined ? undefined : { text: errors[code] ?? `error ${code}`, isError: true };
}
