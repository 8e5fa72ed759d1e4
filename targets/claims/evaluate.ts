/** Finds the evidence for each claim and turns it into a verdict. */

import type { ConfigurationReport } from '../../harness/core/model/configuration-report.ts';
import { assert } from '../../harness/core/util/errors.ts';
import type { Finding } from '../catalogue/results.ts';
import { cacheRows } from './chapters/cache.ts';
import { compositionRows } from './chapters/compositions.ts';
import { consensusRows } from './chapters/consensus.ts';
import { partitioningRows } from './chapters/partitioning.ts';
import { proxyRows } from './chapters/proxy.ts';
import { replicationRows } from './chapters/replication.ts';
import { storageRows } from './chapters/storage.ts';
import { tableRows } from './chapters/tables.ts';
import { trafficRows } from './chapters/traffic.ts';
import { configurationRows } from './configurations.ts';
import { advice, type Evidence, notTried, outOfReach, ranking, rating, type Session } from './evidence.ts';
import type { ClaimVerdict, EvaluatedClaim } from './model.ts';
import type { Row } from './rows.ts';

export const chapterRows = [
  partitioningRows,
  replicationRows,
  consensusRows,
  cacheRows,
  proxyRows,
  storageRows,
  trafficRows,
  compositionRows,
  tableRows,
  configurationRows,
].flat();

const byId = new Map(chapterRows);

/** Checklists, selection tables and scores, by claim ID. */
const opinions: readonly (readonly [RegExp, Evidence])[] = [
  [/\/(deploy|daily|metric|verify|tree-monitor|evolution)-/, advice],
  [/^selection\/(matrix-|usecase-.*-(first|second|avoid)$|tree-(strong|weak|multi-region|cache-cost)-)/, ranking],
  [/^compositions\/speed-|^tables\/complexity-(?!.*-total$)|-(complexity|automation|simple|complex)$/, rating],
];

/** Returns undefined for a required claim that has neither an experiment nor a reason. */
export function evidenceOf({ id, reach, proposal, isRequired }: Row): Evidence | undefined {
  const evidence = byId.get(id) ?? opinions.find(([pattern]) => pattern.test(id))?.[1];
  if (evidence !== undefined) return evidence;
  if (reach.startsWith('no: ')) return outOfReach(`No experiment can decide this: ${reach.slice('no: '.length)}.`);
  return isRequired ? undefined : notTried(`Possible experiment: ${proposal}`);
}

const realTime = /\d ?(ms|s|seconds?|minutes?|hours?)\b|\b(per|a) (second|minute|hour|day)\b|real time/;
const factor = /\d (times|percent)\b/;

/** Withdraws a verdict that the kind of experiment cannot support, whatever a chapter says. */
export function limitToBasis({ kind, claim }: Pick<Row, 'kind' | 'claim'>, verdict: ClaimVerdict): ClaimVerdict {
  const { status, basis, because, finding: _, ...rest } = verdict;
  if ((status !== 'confirmed' && status !== 'refuted') || basis === 'containers') return verdict;
  const withdraw = (reason: string): ClaimVerdict => ({
    ...rest,
    status: 'undecided',
    because: `${because} ${reason}`,
    basis: basis ?? 'simulation',
  });
  if (realTime.test(claim)) return withdraw('Simulated time cannot decide a real duration or rate.');
  if (basis !== 'sweep' && (kind === 'figure' || factor.test(claim)))
    return withdraw('A single configuration cannot decide a figure.');
  return verdict;
}

export async function* evaluate(
  rows: readonly Row[],
  containerRuns: readonly Finding[],
  configurations: readonly ConfigurationReport[] = [],
): AsyncGenerator<EvaluatedClaim> {
  const session: Session = { containerRuns, configurations, results: new Map() };
  for (const row of rows) {
    const evidence = evidenceOf(row);
    assert(evidence !== undefined, `${row.id} has neither an experiment nor a reason`);
    const verdict = limitToBasis(row, await evidence(session));
    const { proposal: _, reach: __, ...claim } = row;
    const replay = verdict.experiment === undefined ? {} : { command: `npx pitchpole claims ${row.id}` };
    yield { ...claim, ...replay, ...verdict };
  }
}
