/** Formats the results of claims for the terminal and the page. */

import { formatCount } from '../harness/core/measure/format.ts';
import { type ClaimStatus, claimStatuses, type JudgedClaim } from '../harness/core/model/claims.ts';
import { plural, visible } from './text.ts';

export const claimWords: Readonly<
  Record<ClaimStatus, { readonly glyph: string; readonly word: string; readonly meaning: string }>
> = {
  confirmed: {
    glyph: '✓',
    word: 'confirmed',
    meaning: 'An experiment supports the claim, under the conditions given in its row.',
  },
  refuted: {
    glyph: '✕',
    word: 'refuted',
    meaning: 'An experiment found a counterexample to the claim as written.',
  },
  undecided: {
    glyph: '?',
    word: 'undecided',
    meaning: 'The measurements neither confirm nor refute the claim.',
  },
  'out-of-reach': {
    glyph: '–',
    word: 'out of reach',
    meaning: 'No experiment can test the claim, such as a price, a past event or advice.',
  },
  'not-tried': { glyph: '○', word: 'not tried', meaning: 'The claim is testable, but has no experiment yet.' },
};

export const countOf = (claims: readonly JudgedClaim[], wanted: ClaimStatus): number =>
  claims.filter(({ status }) => status === wanted).length;

export function tallyText(claims: readonly JudgedClaim[]): string {
  const counts = claimStatuses
    .filter((status) => countOf(claims, status) > 0)
    .map((status) => `${formatCount(countOf(claims, status))} ${claimWords[status].word}`);
  return `${plural(claims.length, 'claim')}: ${counts.join(', ')}`;
}

export const claimLines = ({ status, id, line, claim, because }: JudgedClaim): readonly string[] => [
  ` ${claimWords[status].glyph} ${id}  ${claimWords[status].word}`,
  `     line ${line}: ${claim}`,
  `     ${visible(because)}`,
];
