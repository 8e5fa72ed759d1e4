/** The statements of the document, each with what is known of it. */

export const claimStatuses = ['confirmed', 'refuted', 'undecided', 'out-of-reach', 'not-tried'] as const;
export type ClaimStatus = (typeof claimStatuses)[number];

export interface ClaimVerdict {
  readonly status: ClaimStatus;
  /** What was measured, or why nothing was. */
  readonly because: string;
  /** Repeats the measurement. */
  readonly command?: string;
}

export interface JudgedClaim extends ClaimVerdict {
  readonly id: string;
  /** Where it stands in the document. */
  readonly line: number;
  readonly chapter: string;
  readonly kind: string;
  readonly claim: string;
  /** It must have a measurement, or a reason of its own for having none. */
  readonly isRequired: boolean;
}
