/**
 * Reads dbcop's `history.bincode` of 2019, which AWDIT and PolySI (`DBCopHistoryLoader.java`) also read. It is the little-endian
 * bincode 1 encoding of the structs in amnore/dbcop `src/db/history.rs`:
 *
 * - five u64 parameters, then the strings info, start and end, each as a u64 length and UTF-8
 * - sessions, transactions and events, each list preceded by a u64 count
 * - an event is write (u8), variable (u64), value (u64) and success (u8); a transaction ends with its success (u8)
 *
 * Errors give a byte offset instead of a line.
 */
import { HarnessError } from '../../core/util/errors.ts';
import { type DbcopEvent, transactionsOf } from './dbcop.ts';
import type { ParsedHistory } from './pairing.ts';
import { exactNumber, fromSessions, type SessionTransaction } from './sessions.ts';

/** Whether the bytes begin with dbcop's header, whose last two strings are timestamps. */
export function isDbcopBinary(bytes: Uint8Array): boolean {
  try {
    readHead(createCursor(bytes, ''));
    return true;
  } catch {
    return false;
  }
}

/** @throws HarnessError (`bad-input`) with the file, the byte offset and what was expected. */
export function readDbcopBinary(bytes: Uint8Array, file: string): ParsedHistory {
  const cursor = createCursor(bytes, file);
  readHead(cursor);
  const sessions: SessionTransaction[][] = [];
  for (let left = cursor.count('sessions', 8); left > 0; left--) {
    const session: SessionTransaction[] = [];
    for (let transactions = cursor.count('transactions', 9); transactions > 0; transactions--) {
      const events: DbcopEvent[] = [];
      for (let steps = cursor.count('events', 18); steps > 0; steps--) {
        const write = cursor.flag('whether it is a write');
        const key = exactNumber(cursor.whole('the variable'));
        const value = exactNumber(cursor.whole('the value'));
        events.push({ write, key, value, success: cursor.flag('whether the event succeeded') });
      }
      session.push(...transactionsOf(events, cursor.flag('whether the transaction succeeded')));
    }
    sessions.push(session);
  }
  cursor.end();
  return fromSessions(sessions);
}

interface Cursor {
  whole(what: string): bigint;
  /** Reads a list length. Throws if the rest of the file is too short for that many items of at least `size` bytes. */
  count(what: string, size: number): number;
  flag(what: string): boolean;
  string(what: string): string;
  end(): void;
}

function readHead(cursor: Cursor): void {
  for (const name of ['id', 'nodes', 'variables', 'transactions', 'events']) cursor.whole(`the number of ${name}`);
  cursor.string('the info');
  for (const name of ['start', 'end']) {
    if (!/^\d{4}-\d\d-\d\dT/.test(cursor.string(`the ${name}`))) throw new Error(`${name} is not a timestamp`);
  }
}

function createCursor(bytes: Uint8Array, file: string): Cursor {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let at = 0;
  const take = (size: number, what: string): number => {
    if (at + size > bytes.byteLength) throw wrong(`${what}, and the file ends there`);
    at += size;
    return at - size;
  };
  const wrong = (what: string): HarnessError =>
    new HarnessError({
      code: 'bad-input',
      message: `${file}: at byte ${at}: expected ${what}.`,
      hint: 'The file must be a history.bincode of dbcop 1. The JSON of later versions is supported too.',
    });
  const whole = (what: string): bigint => view.getBigUint64(take(8, what), true);
  const count = (what: string, size: number): number => {
    const number = whole(`how many ${what} follow`);
    if (number * BigInt(size) > BigInt(bytes.byteLength - at)) {
      throw wrong(`${number} ${what} to follow, and ${bytes.byteLength - at} bytes are left`);
    }
    return Number(number);
  };
  return {
    whole,
    count,
    flag(what) {
      const byte = view.getUint8(take(1, what));
      if (byte > 1) throw wrong(`0 or 1 for ${what} before here, not ${byte}`);
      return byte === 1;
    },
    string(what) {
      const size = count(`bytes of ${what}`, 1);
      const from = take(size, what);
      return new TextDecoder().decode(bytes.subarray(from, from + size));
    },
    end() {
      if (at < bytes.byteLength) throw wrong(`nothing after the history, and ${bytes.byteLength - at} bytes are left`);
    },
  };
}
