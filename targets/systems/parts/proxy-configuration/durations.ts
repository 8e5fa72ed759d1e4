/** Reads the durations in the configuration of a proxy. */

import { sumBy } from 'es-toolkit';

const unitSeconds: Readonly<Record<string, number>> = { us: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3600, d: 86_400 };

/** Returns the seconds in a text such as `0.25s` or `1m 30s`. `unit` is that of a bare number. */
export const secondsIn = (text: string, unit: 's' | 'ms'): number =>
  sumBy(
    [...text.matchAll(/([\d.]+)(us|ms|[smhd])?/g)],
    ([, amount, written = unit]) => Number(amount) * (unitSeconds[written] ?? 0),
  );
