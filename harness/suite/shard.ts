/**
 * How a suite is spread over machines. Each does some seeds of the fixed variant of every flaw; the search for the failure itself,
 * which ends with the first that is found, belongs to one of them alone.
 */
import type { Shard } from '../core/model/finding.ts';

/** Why a part of a suite has nothing of a pattern. */
export const doneByOthers = 'other shards run it';

/** What of one flaw is done here. */
export interface Share {
  /** The flawed variant, and what the report shows of both. */
  readonly isHome: boolean;
  /** Seeds of the fixed variant, counted from the base seed. */
  readonly from: number;
  readonly to: number;
}

/**
 * Asked for one flaw after the other, the same on each machine.
 *
 * @param whole the seeds hang on each other, as guided ones do, and are not to be parted
 */
export function createShares({ index, of }: Shard = { index: 1, of: 1 }, whole = false): (seeds: number) => Share {
  let flaws = 0;
  return (seeds) => {
    const place = (((index - 1 - flaws++) % of) + of) % of;
    const isHome = place === 0;
    if (whole) return { isHome, from: 0, to: isHome ? seeds : 0 };
    const begin = (part: number): number => Math.ceil((part * seeds) / of);
    return { isHome, from: begin(place), to: begin(place + 1) };
  };
}
