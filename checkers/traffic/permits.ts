/**
 * Permits are conserved: no node believes that more of them are taken than it has calls under way. A permit that does not come back when
 * a call ends in an unusual way is missing for good, and a pool that loses them one by one serves nobody in the end.
 *
 * Nodes say both in `inspect`: `inUse`, and `open` calls.
 */
import type { History, Json } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

export interface PermitsOptions {
  /** Each call has a permit, so there may not be fewer either: one that is given back twice lets in too many. */
  readonly eachCall?: boolean;
}

const name = 'permits';

export const permits = (options: PermitsOptions = {}): Checker => ({
  name,
  check(history) {
    const looks = looksAt(history);
    const wrong = looks.filter(({ inUse, open }) => inUse > open || inUse < (options.eachCall === true ? open : 0));
    const text = `${looks.length} looks at what is in use`;
    if (looks.length === 0) return unknown(name, 'no node says what is `inUse` and `open`');
    if (wrong.length === 0) return valid(name, text);
    const anomalies = wrong.slice(0, 20).map(({ at, node, inUse, open }): Anomaly => {
      const because = `${node} has ${open} calls under way, and believes that ${inUse === 1 ? '1 permit is' : `${inUse} permits are`} taken.`;
      return { name: inUse > open ? 'leaked-permits' : 'surplus-permits', because, operations: [], at };
    });
    return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  },
});

const looksAt = ({ observations }: History) =>
  observations.flatMap(({ at, node, state }) => {
    const { inUse, open } = (state ?? {}) as { readonly [name: string]: Json };
    return typeof inUse === 'number' && typeof open === 'number' ? [{ at, node, inUse, open }] : [];
  });
