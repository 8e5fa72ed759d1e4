/** From the rows to their verdicts. An experiment that speaks to several rows is made once. */

import type { ClaimVerdict, JudgedClaim } from '../harness/core/model/claims.ts';
import type { Finding } from '../harness/core/model/finding.ts';
import { assert } from '../harness/core/util/errors.ts';
import { cacheRows } from './chapters/cache.ts';
import { compositionRows } from './chapters/compositions.ts';
import { consensusRows } from './chapters/consensus.ts';
import { partitioningRows } from './chapters/partitioning.ts';
import { proxyRows } from './chapters/proxy.ts';
import { recoveryRows } from './chapters/recovery-times.ts';
import { replicationRows } from './chapters/replication.ts';
import { selectionRows } from './chapters/selection.ts';
import { storageRows } from './chapters/storage.ts';
import { tableRows } from './chapters/tables.ts';
import { trafficRows } from './chapters/traffic.ts';
import { beyond, type Evidence, untried } from './evidence.ts';
import type { Row } from './rows.ts';

export const mapped = [
  partitioningRows,
  replicationRows,
  consensusRows,
  cacheRows,
  proxyRows,
  storageRows,
  trafficRows,
  compositionRows,
  selectionRows,
  recoveryRows,
  tableRows,
].flat();

const byId = new Map(mapped);

/** Undefined for a required row that has nothing. */
export function evidenceOf({ id, reach, experiment, isRequired }: Row): Evidence | undefined {
  const own = byId.get(id);
  if (own !== undefined) return own;
  if (reach.startsWith('no: ')) return beyond(`No experiment can speak to it: ${reach.slice('no: '.length)}.`);
  return isRequired ? undefined : untried(`A way to try it: ${experiment}`);
}

export async function* judgeRows(rows: readonly Row[], stored: readonly Finding[]): AsyncGenerator<JudgedClaim> {
  const known = new Map<Evidence, ClaimVerdict>();
  for (const row of rows) {
    const evidence = evidenceOf(row);
    assert(evidence !== undefined, `${row.id} has neither a measurement nor a reason`);
    const verdict = known.get(evidence) ?? (await evidence(stored));
    known.set(evidence, verdict);
    const { experiment: _, reach: __, ...told } = row;
    const isMeasured = verdict.status !== 'not-tried' && verdict.status !== 'out-of-reach';
    yield { ...told, ...(isMeasured ? { command: `npx pitchpole claims ${row.id}` } : {}), ...verdict };
  }
}
