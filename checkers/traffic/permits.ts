/**
 * Checks that permits are conserved: a node must not hold more permits than it has calls in flight. A permit that is not
 * returned on an error path is lost permanently, and a pool that leaks permits eventually rejects every call.
 *
 * Each node's `inspect()` must return `inUse` (permits held) and `open` (calls in flight).
 *
 * Anomalies: `leaked-permits`, `surplus-permits`.
 */
import type { History, Json } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

export interface PermitsOptions {
  /** Every call needs a permit, so holding too few also fails. This detects a double release. Default: false. */
  readonly eachCall?: boolean;
}

const name = 'permits';

export const permits = (options: PermitsOptions = {}): Checker => ({
  name,
  check(history) {
    const samples = samplesOf(history);
    const wrong = samples.filter(({ inUse, open }) => inUse > open || inUse < (options.eachCall === true ? open : 0));
    const text = `${samples.length} samples of permits in use`;
    if (samples.length === 0) return unknown(name, 'no node reports `inUse` and `open`');
    if (wrong.length === 0) return valid(name, text);
    const anomalies = wrong.slice(0, 20).map(({ at, node, inUse, open }): Anomaly => {
      const because = `${inUse > open ? 'Leaked' : 'Surplus'} permits: ${node} counts ${inUse} in use, with ${open} calls in flight.`;
      return { name: inUse > open ? 'leaked-permits' : 'surplus-permits', because, operations: [], at };
    });
    return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  },
});

const samplesOf = ({ observations }: History) =>
  observations.flatMap(({ at, node, state }) => {
    const { inUse, open } = (state ?? {}) as { readonly [name: string]: Json };
    return typeof inUse === 'number' && typeof open === 'number' ? [{ at, node, inUse, open }] : [];
  });
