/** A shadow that hangs gets no more copies than it may have: the mirror that waits for all of them would fail with it. */
import { isAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';
import { reference } from '../shadow.ts';

const name = 'copies';

export const copies = (): Checker => ({
  name,
  check({ header, observations }) {
    const atMost = numberField(header.variant, 'copies', reference.copies);
    const looks = observations
      .filter(({ state }) => field(state, 'role') === 'mirror')
      .map(({ at, state }) => ({ at, count: numberField(state, 'underWay', 0) }));
    const most = looks.reduce((highest, { count }) => Math.max(highest, count), 0);
    const text = `at most ${most} copies were under way; ${atMost} are allowed`;
    const wrong = looks.find(({ count }) => count > atMost || count < 0);
    if (wrong !== undefined) {
      const because = `${wrong.count} copies were under way, and 0 to ${atMost} can be.`;
      const anomaly: Anomaly = { name: 'too-many-copies', because, operations: [], at: wrong.at };
      return invalid(name, [anomaly], because);
    }
    if (looks.length === 0) return unknown(name, 'not judged: nobody saw the mirror');
    const isUntried = most < atMost && isAsPlanned(header.changed);
    return isUntried ? unknown(name, `not judged: ${text}, so the limit was never reached`) : valid(name, text);
  },
});
