/** The claims of Template 2, measured on a run. */

import { parseDocument } from 'yaml';
import { formatDuration } from '#harness/core/measure/format';
import type { History } from '#harness/core/model/types';
import type { Claim } from '#targets/catalogue/flaws';
import { notesOf } from '#targets/mechanisms/parts/notes';
import { levelsAsWritten } from '../template.ts';

/**
 * Returns, for each time a circuit opened: the failure counts, how long it stayed open, and the trial calls before it
 * closed.
 */
function openingsOf(history: History) {
  const notes = notesOf<{ from?: string; to?: string; calls: number; failed: number }>(
    history,
    'cache: circuit',
    'cache: trial',
  );
  return notes.flatMap(({ from, node, at, calls, failed }, index) => {
    const later = notes.slice(index + 1).filter((note) => note.node === node);
    const [halfOpen, closed] = later.filter(({ to }) => to !== undefined);
    if (from !== 'Closed' || halfOpen === undefined || closed?.to !== 'Closed') return [];
    return [{ calls, failed, openMs: (halfOpen.at - at) / 1e6, trials: later.indexOf(closed) - 1 }];
  });
}

const ofOpening = (
  id: string,
  quote: string,
  measureOpening: (opening: ReturnType<typeof openingsOf>[number]) => ReturnType<Claim['measure']>,
): Claim => ({
  id,
  quote,
  measure({ fixed }) {
    const [opening] = fixed === undefined ? [] : openingsOf(fixed);
    return opening && measureOpening(opening);
  },
});

export const claims: readonly Claim[] = [
  {
    id: 'templates/service-whole',
    quote: 'Template 2 can be deployed as written',
    measure() {
      const [error] = parseDocument(levelsAsWritten.join('\n')).errors;
      if (error === undefined) return { measured: 'the template parses as written', holds: true };
      return {
        measured: `the template's list of cache levels is not valid YAML (${error.message.split(':\n')[0]}); it is deployed with braces around each level`,
        holds: false,
      };
    },
  },
  ofOpening(
    'templates/service-breaker-threshold',
    'The circuit opens once more than half of the queries fail',
    ({ calls, failed }) => ({
      measured: `the circuit opened after ${failed} of ${calls} queries had failed`,
      holds: failed > calls / 2,
    }),
  ),
  ofOpening('templates/service-breaker-timeout', 'An open circuit allows a trial after 30 s', ({ openMs }) => ({
    measured: `the first query passed ${formatDuration(openMs * 1e6)} after the circuit opened, although the store had recovered earlier`,
    holds: Math.abs(openMs - 30_000) < 2000,
  })),
  ofOpening('templates/service-half-open', 'Three trial queries close the circuit', ({ trials }) => ({
    measured: `${trials} queries passed before the circuit closed`,
    holds: trials === 3,
  })),
];
