import { expect } from 'vitest';
import { rightFindingsOf, type TicketDesign } from '../oracle/tickets.ts';
import type { tryPoints } from './try-points.ts';

/** A ticket office has exactly the finding of its design, a verdict, and no token in its findings or notes. */
export function expectRightFindings(
  design: TicketDesign,
  { anomalies, doubts, sweep }: Awaited<ReturnType<typeof tryPoints>>,
): void {
  const right = rightFindingsOf(design).map(([id, name, sentence]) => [id, name, expect.stringMatching(sentence)]);
  expect(
    anomalies.map(({ id, name, because }) => [id, name, because]),
    [...doubts, ...sweep.notes].join('\n'),
  ).toEqual(right);
  expect(doubts).toEqual([]);
  expect(JSON.stringify([anomalies, sweep]).match(/.{0,80}canary/)?.[0]).toBeUndefined();
}
