/** What the lines of Template 2 come to when it runs. */

import { parseDocument } from 'yaml';
import type { Claim } from '../../../../harness/core/model/pattern.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import { notesOf } from '../../../mechanisms/parts/notes.ts';
import { template } from '../template.ts';

/** Each time that a circuit opened: at which share of failures, for how long, and after how many trials it closed. */
function openingsOf(history: History) {
  const notes = notesOf<{ from?: string; to?: string; calls: number; failed: number }>(
    history,
    'cache: circuit',
    'cache: trial',
  );
  return notes.flatMap(({ from, node, at, calls, failed }, place) => {
    const later = notes.slice(place + 1).filter((note) => note.node === node);
    const [halfOpen, closed] = later.filter(({ to }) => to !== undefined);
    if (from !== 'Closed' || halfOpen === undefined || closed?.to !== 'Closed') return [];
    return [{ calls, failed, openMs: (halfOpen.at - at) / 1e6, trials: later.indexOf(closed) - 1 }];
  });
}

const ofOpening = (
  id: string,
  quote: string,
  judge: (opening: ReturnType<typeof openingsOf>[number]) => ReturnType<Claim['measure']>,
): Claim => ({
  id,
  quote,
  measure({ fixed }) {
    const [opening] = fixed === undefined ? [] : openingsOf(fixed);
    return opening && judge(opening);
  },
});

export const claims: readonly Claim[] = [
  {
    id: 'templates/service-whole',
    quote: 'l1: browser, ttl: 60s',
    measure() {
      const [error] = parseDocument(template).errors;
      if (error === undefined) return { measured: 'the template is read as it is written', holds: true };
      return {
        measured: `as it is written it is no YAML (${error.message.split(':\n')[0]}); it is deployed with braces around each level`,
        holds: false,
      };
    },
  },
  ofOpening('templates/service-breaker-threshold', 'threshold: 50%', ({ calls, failed }) => ({
    measured: `the circuit opened when ${failed} of ${calls} queries had failed`,
    holds: failed > calls / 2,
  })),
  ofOpening('templates/service-breaker-timeout', 'timeout: 30s', ({ openMs }) => ({
    measured: `the first query after the opening passed ${(openMs / 1000).toFixed(1)} s later, however soon the store was well`,
    holds: Math.abs(openMs - 30_000) < 2000,
  })),
  ofOpening('templates/service-half-open', 'half_open_requests: 3', ({ trials }) => ({
    measured: `${trials} queries passed before the circuit closed`,
    holds: trials === 3,
  })),
];
