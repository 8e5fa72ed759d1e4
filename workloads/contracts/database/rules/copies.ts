/** When a database has settled, each copy has the leader's data, and that has only what clients wrote. */

import { counted } from '#harness/core/measure/format';
import type { History } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import { addsIn } from '../clients.ts';
import { type Audit, auditsIn, differencesIn, valuesOf } from './audits.ts';

const name = 'copies';
const maxCitedValues = 3;

export const sameCopies: Checker = {
  name,
  check(history) {
    const audits = auditsIn(history);
    if (audits.length === 0) return abstained(name, 'the data was never read');
    const anomalies = audits.flatMap((audit) => [...divergencesIn(audit), ...inventionsIn(audit, history)]);
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const compared = audits.flatMap(({ copies }) => copies).filter(({ completion }) => completion.output !== null);
    return valid(name, `${counted(compared.length, 'copy', 'copies')} had the leader's data`);
  },
};

const divergencesIn = (audit: Audit): Anomaly[] =>
  differencesIn(audit).map(({ node, copy, lacking, extra }) => ({
    name: 'diverged-replicas',
    because: `Diverged replicas: when their time to recover was over, ${node} lacked ${counted(lacking.length, 'value')} of ${audit.read.node}, and had ${counted(extra.length, 'other')}.`,
    operations: [audit.read.index, copy.index],
    values: [...lacking, ...extra].slice(0, maxCitedValues),
    at: copy.calledAt,
  }));

function inventionsIn({ read }: Audit, history: History): Anomaly[] {
  const written = new Set(addsIn(history).map(({ input }) => input));
  return [...valuesOf(read).difference(written)].slice(0, 1).map((value) => ({
    name: 'unexpected-value',
    because: `Unexpected value: ${read.node} returned ${JSON.stringify(value)}, which no client has written.`,
    operations: [read.index],
    values: [value],
    at: read.calledAt,
  }));
}
