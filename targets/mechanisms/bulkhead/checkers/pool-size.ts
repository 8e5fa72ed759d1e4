/** No service has more calls at a time than its pool has permits. */
import { type Checker, invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';
import { reference } from '../bulkhead.ts';

const name = 'pool-size';

export const poolSize = (): Checker => ({
  name,
  check({ header, observations }) {
    const size = numberField(header.variant, 'poolSize', reference.poolSize);
    const looks = observations
      .filter(({ state }) => field(state, 'role') === 'caller')
      .map(({ at, node, state }) => ({ at, node, count: numberField(state, 'fullest', 0) }));
    const most = looks.reduce((highest, { count }) => Math.max(highest, count), 0);
    const text = `at most ${most} calls to one service at a time; ${size} are allowed`;
    if (looks.length === 0) return unknown(name, 'not judged: nobody saw a caller');
    const wrong = looks.find(({ count }) => count > size);
    if (wrong === undefined) return valid(name, text);
    const because = `${wrong.node} had ${wrong.count} calls to one service under way, and ${size} are allowed.`;
    return invalid(name, [{ name: 'over-capacity', because, operations: [], at: wrong.at }], `${text}. ${because}`);
  },
});
