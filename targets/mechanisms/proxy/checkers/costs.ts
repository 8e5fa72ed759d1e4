/**
 * No session is resumed that never began, and the time that the proxy ascribes to a backend is no more than there was: a client waits at
 * least for that, for the proxy's work, and the first time for a handshake. For runs in which no clock is made to drift.
 */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';
import { settingsOf } from '../settings.ts';

/** No two clocks go quite alike. */
const tolerance = 1.001;

export const costs = (): Checker =>
  breaches({
    ...{ name: 'costs', anomaly: 'skipped-work', what: 'requests that were served' },
    cases({ header, operations }) {
      const { requestMs, handshakeMs } = settingsOf(header.variant);
      const known = new Set<number>();
      return operations.flatMap(({ index, process, completion, calledAt, returnedAt = calledAt }) => {
        const ownMs = requestMs + (known.has(process) ? 0 : handshakeMs);
        known.add(process);
        if (completion.type !== 'ok') return [];
        const [wholeMs, backendMs] = [(returnedAt - calledAt) / 1e6, numberField(completion.output, 'tookMs', 0)];
        const breach =
          wholeMs * tolerance >= ownMs + backendMs
            ? undefined
            : `A request took ${wholeMs.toFixed(1)} ms, of which the backend is said to have had ${backendMs.toFixed(1)} ms, and the proxy needs ${ownMs} ms.`;
        return [{ at: returnedAt, operations: [index], breach }];
      });
    },
  });
