/** Formats the results of claims for the terminal and the page. */

import { counted, formatCount } from '../harness/core/measure/format.ts';
import { type ClaimStatus, claimStatuses, type EvaluatedClaim } from '../targets/claims/model.ts';
import { visible } from './text.ts';

export const claimLabels: Readonly<
  Record<ClaimStatus, { readonly glyph: string; readonly word: string; readonly meaning: string }>
> = {
  confirmed: {
    glyph: '✓',
    word: 'confirmed',
    meaning: 'It held in an experiment that could have come out the other way.',
  },
  refuted: { glyph: '✕', word: 'refuted', meaning: 'An experiment showed a case in which it is wrong as written.' },
  illustrated: {
    glyph: '◇',
    word: 'illustrated',
    meaning: 'A run shows it, but the result follows from a definition, our implementation or a setting.',
  },
  undecided: {
    glyph: '?',
    word: 'undecided',
    meaning: 'It was measured, but the result depends on the seed, the settings or how the claim is read.',
  },
  'out-of-reach': {
    glyph: '–',
    word: 'out of reach',
    meaning: 'No experiment here could decide it: a price, a past event, a rating, a ranking or advice.',
  },
  'not-tried': { glyph: '○', word: 'not tried', meaning: 'An experiment could decide it, but none was run.' },
};

export const withStatus = (claims: readonly EvaluatedClaim[], wanted: ClaimStatus): readonly EvaluatedClaim[] =>
  claims.filter(({ status }) => status === wanted);

export const countExperiments = (claims: readonly EvaluatedClaim[]): number =>
  new Set(claims.flatMap(({ experiment }) => experiment ?? [])).size;

/** Example: `12 claims: 5 confirmed (3 experiments), 7 not tried`. */
export function tallyText(claims: readonly EvaluatedClaim[]): string {
  const counts = claimStatuses.flatMap((status) => {
    const group = withStatus(claims, status);
    const experiments = countExperiments(group);
    const suffix = experiments === 0 ? '' : ` (${counted(experiments, 'experiment')})`;
    return group.length === 0 ? [] : [`${formatCount(group.length)} ${claimLabels[status].word}${suffix}`];
  });
  return `${counted(claims.length, 'claim')}: ${counts.join(', ')}`;
}

/** Groups the refuted claims by what is wrong, so that each error is reported once. */
export function errorsOf(claims: readonly EvaluatedClaim[]): readonly (readonly [string, readonly EvaluatedClaim[]])[] {
  const errors = new Map<string, readonly EvaluatedClaim[]>();
  for (const claim of withStatus(claims, 'refuted')) {
    const text = claim.finding ?? `Refuted: ${claim.claim}.`;
    errors.set(text, [...(errors.get(text) ?? []), claim]);
  }
  return [...errors];
}

export const errorLines = (claims: readonly EvaluatedClaim[]): readonly string[] =>
  errorsOf(claims).flatMap(([text, refuted]) => [
    ` ${claimLabels.refuted.glyph} ${text}`,
    ...refuted.map(({ id, line }) => `     line ${line}: ${id}`),
  ]);

export const claimLines = ({ status, id, line, claim, because, finding }: EvaluatedClaim): readonly string[] => [
  ` ${claimLabels[status].glyph} ${id}  ${claimLabels[status].word}`,
  `     line ${line}: ${claim}`,
  ...(finding === undefined ? [] : [`     ${finding}`]),
  `     ${visible(because)}`,
];
