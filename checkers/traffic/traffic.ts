/**
 * How many messages a system needs for an operation: those between nodes, and between nodes and services, divided by the
 * operations of the load (`:servers :msgs-per-op` of Maelstrom, src/maelstrom/net/checker.clj). It measures always, and
 * convicts only where a bound is given.
 */
import type { Checker } from '../../harness/core/model/verdict.ts';
import { invalid, measured, valid } from '../../harness/core/model/verdict.ts';

const name = 'traffic';

/** @param most messages an operation that there may be, on the average of the run */
export const traffic = ({ most }: { readonly most?: number | undefined } = {}): Checker => ({
  name,
  check({ operations, messages }) {
    const load = operations.filter(({ phase }) => phase !== 'final');
    const last = operations.find(({ phase }) => phase === 'final')?.calledAt ?? Number.POSITIVE_INFINITY;
    const sent = messages.filter(({ sentAt }) => sentAt < last).length;
    const perOperation = load.length === 0 ? 0 : sent / load.length;
    const details = { messages: sent, operations: load.length, messagesPerOperation: perOperation, most: most ?? null };
    const text = `${perOperation.toFixed(2)} messages an operation between servers (${sent} for ${load.length})`;
    if (most === undefined || perOperation < most) return measured(valid(name, text, details));
    const because = `${text}, and there are to be less than ${most}.`;
    return measured(invalid(name, [{ name: 'too-many-messages', because, operations: [] }], text, details));
  },
});
