import type { Fault, Nanos } from '../model/types.ts';

/** A shorter injection is shown as an instant. */
const slowInjection: Nanos = 1_000_000_000;

/** `133.2 s`, or `133.2 s (confirmed only at 140.1 s)`. */
export function faultStartText({ from, confirmedAt = from }: Fault, timeText: (time: Nanos) => string): string {
  const isSlow = confirmedAt - from >= slowInjection;
  return isSlow ? `${timeText(from)} (confirmed only at ${timeText(confirmedAt)})` : timeText(from);
}
