/** A replica of replication (P2) or of consensus (P5), as the place in which a service keeps its journal. */

import type { Node } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';

export interface Group {
  /** In which this replica leads; 0 where it does not. */
  term(): number;
  /** Whether the service may speak now. */
  maySpeak(): boolean;
  /** All records, also those that were under way; nothing where this replica cannot tell. */
  load(session: string, done: (records: readonly Json[] | undefined) => void): void;
  /** @param place from 0 */
  store(session: string, place: number, record: Json, done: (isStored: boolean) => void): void;
}

const isDone = (answer: Json): boolean => field(answer, 'ok') === true;
const termOf = (state: Json, role: string, name: string): number =>
  field(state, 'role') === role ? numberField(state, name, 0) : 0;

/** Each record is a row. */
export function replicatedGroup(replica: Node): Group {
  /** A primary answers reads at once, as long as its lease lasts. */
  const read = (place: number): Json => {
    let answer: Json = null;
    replica.onRequest({ action: 'read', key: String(place), seen: 0 }, (body) => {
      answer = body;
    });
    return answer;
  };
  const readAll = (): readonly Json[] | undefined => {
    const records: Json[] = [];
    for (let row = read(0); isDone(row); row = read(records.length)) {
      if (field(row, 'value') === null) return records;
      records.push(field(row, 'value'));
    }
    return undefined;
  };
  const store: Group['store'] = (session, place, value, done) =>
    replica.onRequest({ action: 'write', key: String(place), value, session, number: place }, (answer) =>
      done(isDone(answer)),
    );
  return {
    term: () => termOf(replica.inspect(), 'primary', 'epoch'),
    // A shard answers reads from its memory, which is right only while nobody else can be primary.
    maySpeak: () => isDone(read(0)),
    // When one more write is certain, so is all that was under way before it.
    load: (session, done) => store(session, -1, session, (isStored) => done(isStored ? readAll() : undefined)),
    store,
  };
}

/** The records are one list. */
export function agreedGroup(replica: Node): Group {
  const key = 'journal';
  return {
    term: () => termOf(replica.inspect(), 'leader', 'term'),
    // All that a placement says bears an epoch, so that a deposed one does no harm.
    maySpeak: () => true,
    load: (session, done) =>
      replica.onRequest({ op: 'write', key: 'opened', value: session, session, seq: 1 }, (written) => {
        if (!isDone(written)) return done(undefined);
        replica.onRequest({ op: 'read', key }, (answer) =>
          done(isDone(answer) ? ((field(answer, 'value') ?? []) as readonly Json[]) : undefined),
        );
      }),
    store: (session, place, value, done) =>
      replica.onRequest({ op: 'append', key, value, session, seq: place + 2 }, (answer) => done(isDone(answer))),
  };
}
