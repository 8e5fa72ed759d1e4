/**
 * Reads two text formats of weak-isolation checkers.
 *
 * Plume's and PolySI's has one event per line, `w(key,value,session,transaction)`, and transaction -1 is aborted
 * (`TextHistoryLoader.java` in both; `parse_plume_history` in AWDIT's src/formats.rs). It keeps only the writes of aborted
 * transactions, without their grouping.
 *
 * AWDIT's test format (`parse_test_history`) has one `w 0 1` per line. A line of `-` separates transactions, and a line of `=`
 * separates sessions.
 */
import { malformed, type ParsedHistory } from './pairing.ts';
import { exactNumber, fromSessions, type SessionStep, type SessionTransaction } from './sessions.ts';

const event = /^([rw])\((\d+),(\d+),(\d+),(-1|\d+)\)$/;

/** Removes the spaces and capitals that other tools add. */
const plain = (line: string): string => line.replace(/\s/g, '').toLowerCase();

/** @throws HarnessError (`bad-input`) with the file, the line and what was expected. */
export function readPlume(text: string, file: string): ParsedHistory {
  const sessions = new Map<string, SessionTransaction[]>();
  const transactions = new Map<string, { session: string; steps: SessionStep[] }>();
  const lines = text.split(/\r?\n/);
  lines.forEach((content, at) => {
    const [, kind, key, value, session, transaction] = event.exec(content) ?? event.exec(plain(content)) ?? [];
    if (kind === undefined && content.trim() === '') return;
    if (kind === undefined || key === undefined || value === undefined || session === undefined || !transaction) {
      throw malformed(file, at + 1, '`r(key,value,session,transaction)` or `w(…)`, in whole numbers', content);
    }
    const step = { write: kind === 'w', key: exactNumber(key), value: exactNumber(value) };
    const sessionTransactions = sessions.get(session) ?? [];
    sessions.set(session, sessionTransactions);
    if (transaction === '-1') {
      if (step.write) sessionTransactions.push({ committed: false, steps: [step] });
      return;
    }
    const known = transactions.get(transaction);
    if (known === undefined) {
      const steps = [step];
      transactions.set(transaction, { session, steps });
      sessionTransactions.push({ committed: true, steps });
    } else {
      if (known.session !== session) {
        throw malformed(file, at + 1, `session ${known.session}, where transaction ${transaction} began`, content);
      }
      known.steps.push(step);
    }
  });
  if (sessions.size === 0) throw malformed(file, 1, 'at least one line `w(key,value,session,transaction)`');
  return fromSessions([...sessions.values()]);
}

/** @throws HarnessError (`bad-input`) with the file, the line and what was expected. */
export function readAwdit(text: string, file: string): ParsedHistory {
  const sessions: SessionTransaction[][] = [];
  let session: SessionTransaction[] | undefined;
  let steps: SessionStep[] | undefined;
  text.split(/\r?\n/).forEach((content, at) => {
    const trimmed = content.trim();
    if (trimmed === '') return;
    if (/^-+$/.test(trimmed)) {
      steps = undefined;
      return;
    }
    if (/^=+$/.test(trimmed)) {
      steps = undefined;
      session = undefined;
      return;
    }
    const [, kind, key, value] = /^([rw])\s+(\d+)\s+(\d+)$/.exec(trimmed.toLowerCase()) ?? [];
    if (kind === undefined || key === undefined || value === undefined) {
      throw malformed(file, at + 1, '`r <key> <value>`, `w <key> <value>`, or a line of `-` or `=`', content);
    }
    if (session === undefined) {
      session = [];
      sessions.push(session);
    }
    if (steps === undefined) {
      steps = [];
      session.push({ committed: true, steps });
    }
    steps.push({ write: kind === 'w', key: exactNumber(key), value: exactNumber(value) });
  });
  if (sessions.length === 0) throw malformed(file, 1, 'at least one line `w <key> <value>`');
  return fromSessions(sessions);
}
