/**
 * Measures messages per operation: those between nodes and between nodes and services, divided by the operations of the
 * load. This is Maelstrom's `:servers :msgs-per-op` (src/maelstrom/net/checker.clj). It fails only if a limit is set.
 *
 * Anomaly: `too-many-messages`.
 */
import { formatCount } from '../../harness/core/measure/format.ts';
import { loadOperations } from '../../harness/core/measure/phases.ts';
import { type Checker, invalid, measured, valid } from '../../harness/core/model/verdict.ts';

export interface TrafficOptions {
  /** The average number of messages per operation must be below this. Default: no limit. */
  readonly most?: number | undefined;
}

const name = 'traffic';

/** @example traffic({ most: 30 }) */
export const traffic = ({ most }: TrafficOptions = {}): Checker => ({
  name,
  check({ operations, messages }) {
    const load = loadOperations({ operations });
    const finalReadsAt = operations.find(({ phase }) => phase === 'final')?.calledAt ?? Number.POSITIVE_INFINITY;
    const sent = messages.filter(({ sentAt }) => sentAt < finalReadsAt).length;
    const perOperation = load.length === 0 ? 0 : sent / load.length;
    const details = { messages: sent, operations: load.length, messagesPerOperation: perOperation, most: most ?? null };
    const text = `${perOperation.toFixed(2)} messages per operation between servers (${formatCount(sent)} for ${formatCount(load.length)})`;
    if (most === undefined || perOperation < most) return measured(valid(name, text, details));
    const because = `Too many messages: ${text}. The limit is below ${most}.`;
    return measured(invalid(name, [{ name: 'too-many-messages', because, operations: [] }], text, details));
  },
});
