/** A limit on calls at a time: no caller has more requests under way to a dependency than its library was told to allow. */
import { type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../mechanisms/parts/fields.ts';

const name = 'capacity';

export const withinCapacity = (atMost: number): Checker => ({
  name,
  check({ events }) {
    const peaks = events
      .filter((event) => event.kind === 'note' && event.name === 'requests')
      .map(({ at, node, data = null }) => ({
        at,
        node,
        to: String(field(data, 'to')),
        count: numberField(data, 'at', 0),
      }));
    const most = peaks.reduce((highest, { count }) => Math.max(highest, count), 0);
    const text = `at most ${most} requests of one caller to one dependency at a time; ${atMost} are allowed`;
    if (peaks.length === 0) return unknown(name, 'no request was made');
    const first = peaks.find(({ count }) => count > atMost);
    if (first === undefined) return valid(name, text);
    const because = `${first.node} had ${first.count} requests to ${first.to} under way, and was to have ${atMost} at most.`;
    return invalid(name, [{ name: 'over-capacity', because, operations: [], at: first.at }], `${text}. ${because}`);
  },
});
