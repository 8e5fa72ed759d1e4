/** Completes the citations of the anomalies that a few results prove. A rate or a delay has no such proof. */
import { withProofs } from '#checkers/lib/with-proofs';
import type { Checker } from '#harness/core/model/verdict';

const names = [
  'double-grant',
  'duplicate-effect',
  'lost-event',
  'lost-events',
  'lost-lock',
  'lost-write',
  'missing-entry',
  'not-converged',
  'phantom-entry',
  'reordered-events',
  'stale-entry',
  'stale-index',
  'stale-read',
  'too-stale',
  'two-primaries',
  'unexpected-value',
];

/** The checkers that cite their own proofs. With unknown outcomes, another search for a linearization could take minutes. */
const searches = ['linearizable', 'lists'];

export const proving = (rule: Checker): Checker => (searches.includes(rule.name) ? rule : withProofs(rule, { names }));
