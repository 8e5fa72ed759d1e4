/** Checks a stored history. A checker abstains if the release that stored it did not record the evidence that it needs. */
import { longestStubText, type StubArrival } from '../../harness/core/measure/stub-traffic.ts';
import { stubNotes } from '../../harness/core/model/stack/stub.ts';
import type { History, NodeEvent } from '../../harness/core/model/types.ts';
import { abstained, type Checker, type Verdict } from '../../harness/core/model/verdict.ts';

interface Evidence {
  readonly what: string;
  /** The first `HistoryHeader.revision` that has it. Default: no release with a revision has it. */
  readonly since?: number;
  isMissedBy(checker: string, history: History): boolean;
}

const rulesOnGrants = ['one-holder', 'fair', 'breaksDeadlockWithin', 'holder'];

const laterEvidence: readonly Evidence[] = [
  {
    what: 'repeated reads of the missing writes',
    since: 5,
    isMissedBy: (checker, { header }) => checker === 'kept-values' && !header.checkers?.includes(checker),
  },
  {
    what: 'the whole body of a long request to a stub',
    since: 1,
    isMissedBy: (_, { header, events }) => /\/(batch|events)\//.test(header.workload) && events.some(isCutOffRequest),
  },
  {
    what: 'whether each answer of `acquire` with further fields was a grant',
    isMissedBy: (checker, history) => rulesOnGrants.includes(checker) && hasAmbiguousGrants(history),
  },
  {
    what: 'the longest lease',
    isMissedBy: (checker, { header }) => checker === 'leases' && header.facts === undefined,
  },
];

export function checkStored(checker: Checker, history: History): Verdict {
  const { release, revision = 0 } = history.header;
  const missing = laterEvidence.find(
    ({ since = Number.POSITIVE_INFINITY, isMissedBy }) =>
      release === undefined && revision < since && isMissedBy(checker.name, history),
  );
  if (missing === undefined) return checker.check(history);
  return abstained(checker.name, `the release that stored this history did not record ${missing.what}`);
}

const isCutOffRequest = ({ name, data }: NodeEvent): boolean =>
  name === stubNotes.start && (data as StubArrival).text.length >= longestStubText;

/** Fields that are the same in all grants cannot set a refusal apart. */
function hasAmbiguousGrants({ operations }: History): boolean {
  const grants = operations.filter(({ action, completion }) => action === 'acquire' && completion.output);
  return new Set(grants.map(({ completion }) => completion.notes?.otherFields)).size > 1;
}
