/** Checks the mirror's responses and comparisons against the faults that were injected and against its clients' writes. */
import { needs } from '../../../../checkers/coordination/needs.ts';
import { selfReports } from '../../../../checkers/coordination/self-reports.ts';
import { faultFreeChecker } from '../../../../checkers/lib/fault-free.ts';
import type { Json } from '../../../../harness/core/model/types.ts';
import { numberField } from '../../parts/fields.ts';
import { notesOf } from '../../parts/notes.ts';
import { reference } from '../shadow.ts';

/** The stores ignore the failure rate of the `dependency` nemesis. */
export const needsProduction = needs({
  of: ({ action }) =>
    action === 'report' || action === 'keys' ? undefined : { nodes: ['v1'], synced: action !== 'read' },
  despite: ['failing'],
});

export const honestComparisons = selfReports({
  reports(history) {
    const withinMs = numberField(history.header.variant, 'timeoutMs', reference.timeoutMs);
    const what = 'it had compared the responses of both versions';
    return notesOf(history, 'compared').map(({ node, at }) => ({ node, at, what, peers: ['v1', 'v2'], withinMs }));
  },
  despite: ['failing', 'disk-slow'],
});

/** A comparison follows the response by at most this much. */
const lag = 300_000_000;

/** `comparison` sees only what the mirror chose to compare. Without faults, that must be every write. */
export const everyWriteCompared = faultFreeChecker(
  'all-compared',
  {},
  {
    anomaly: 'missed-divergence',
    tolerated: 0,
    samples(history) {
      const compared = notesOf<{ readonly input: Json }>(history, 'compared');
      return history.operations
        .filter(({ action, completion }) => action === 'write' && completion.type === 'ok')
        .map(({ index, input, calledAt: from, returnedAt = from }) => {
          const to = returnedAt + lag;
          const isCompared = compared.some((note) => note.input === input && note.at >= from && note.at <= to);
          return {
            from,
            to,
            operation: index,
            problem: isCompared ? undefined : `the write of ${input} was not compared`,
          };
        });
    },
  },
);
