/** Reads `claims.tsv`: the statements of the specification in their original order, paraphrased and model-labelled. */

import { readFileSync } from 'node:fs';
import type { ClaimVerdict, EvaluatedClaim } from './model.ts';

export interface Row extends Omit<EvaluatedClaim, keyof ClaimVerdict> {
  /** An experiment that could test the claim. */
  readonly proposal: string;
  /** Whether an experiment can decide the claim: `yes`, `partly`, or `no: ` and the reason. */
  readonly reach: string;
}

const requiredKinds = ['failure-pattern', 'detection', 'prevention', 'resolution', 'guarantee', 'formula'];
const requiredTables =
  /^(Failure Recovery Times|Scaling Limits|Performance Characteristics|Mechanism Selection (Matrix|by))/;

/** These belong to the chapter of the preceding mechanism. */
const subsections = ['Production Implementations', 'Common Failure Patterns', 'Operations Playbook'];

export function readRows(): readonly Row[] {
  const [, ...lines] = readFileSync(new URL('claims.tsv', import.meta.url), 'utf8')
    .trimEnd()
    .split(/\r?\n/);
  let chapter = '';
  return lines.map((text) => {
    const [id = '', line, section = '', kind = '', claim = '', proposal = '', reach = ''] = text.split('\t');
    if (!subsections.includes(section)) chapter = section;
    const isRequired = requiredKinds.includes(kind) || requiredTables.test(section);
    return { id, line: Number(line), chapter, kind, claim, proposal, reach, isRequired };
  });
}
