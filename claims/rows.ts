/** The rows of `claims.tsv`: the statements of the document in its order, model-labelled. */

import { readFileSync } from 'node:fs';
import type { ClaimVerdict, JudgedClaim } from '../harness/core/model/claims.ts';

export interface Row extends Omit<JudgedClaim, keyof ClaimVerdict> {
  /** How it could be tried. */
  readonly experiment: string;
  /** `yes`, `partly`, or `no: ` and why no experiment can speak to it. */
  readonly reach: string;
}

const requiredKinds = ['failure-pattern', 'detection', 'prevention', 'resolution', 'guarantee', 'formula'];
const requiredTables =
  /^(Failure Recovery Times|Scaling Limits|Performance Characteristics|Mechanism Selection (Matrix|by))/;

/** These stand under the heading of their mechanism. */
const subsections = ['Production Implementations', 'Common Failure Patterns', 'Operations Playbook'];

export function readRows(): readonly Row[] {
  const [, ...lines] = readFileSync(new URL('claims.tsv', import.meta.url), 'utf8')
    .trimEnd()
    .split(/\r?\n/);
  let chapter = '';
  return lines.map((text) => {
    const [id = '', line, section = '', kind = '', claim = '', experiment = '', reach = ''] = text.split('\t');
    if (!subsections.includes(section)) chapter = section;
    const isRequired = requiredKinds.includes(kind) || requiredTables.test(section);
    return { id, line: Number(line), chapter, kind, claim, experiment, reach, isRequired };
  });
}
