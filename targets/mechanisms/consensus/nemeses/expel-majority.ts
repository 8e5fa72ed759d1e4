/**
 * The primary is cut off with a minority of the members, and is asked at once to let some of the others leave: so many that
 * its side would be a majority of those who stay. One at a time it could let none of them go, for want of a majority.
 *
 * Options: `patienceMs` (2000): how long to wait for a primary.
 */
import { defineNemesis } from '../../../../harness/core/model/define.ts';
import { findPrimary, membersOf } from '../../../../nemeses/aim.ts';
import { ask } from '../../../../nemeses/membership.ts';
import { apart } from '../../../../nemeses/network/grudge.ts';

export const expelMajority = defineNemesis({
  name: 'expel-majority',
  about: 'cuts the primary off with a minority, which is to let others leave until it is a majority',
  needs: ['cut', 'membership'],
  options: ['patienceMs'],
  async inject(context, options) {
    const { cluster, random, record, inflict, skip } = context;
    const members = membersOf(cluster);
    const minority = Math.floor((members.length - 1) / 2);
    if (minority < 2) {
      skip(`${members.length} members have no minority of two`);
      return undefined;
    }
    const primary = await findPrimary(context, options);
    if (primary === undefined) return undefined;
    const others = random.shuffle(members.filter((node) => node !== primary));
    const side = [primary, ...others.slice(0, minority - 1)];
    const away = others.slice(minority - 1);
    const leaving = away.slice(minority - 1);
    record(members, `{${side.join(' ')}} | {${away.join(' ')}}, and ${leaving.join(' ')} asked to leave`);
    const cut = await inflict(cluster.inject({ kind: 'cut', grudge: apart([side, away]) }));
    const asked = Promise.all(leaving.map((node) => ask(context, node, 'leave')));
    asked.catch(() => undefined);
    return async () => {
      // First of all: nobody comes back without a majority.
      await cut.heal();
      await asked;
    };
  },
});
