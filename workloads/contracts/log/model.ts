/**
 * A log is one sequence of records, on which all appends and polls agree. Its offsets increase, and may have gaps. Only `trim`,
 * the retention limit and damage may remove an acknowledged record.
 *
 * This history fails with `lost-write`:
 *
 *     append a  offset 1
 *     kill
 *     append b  offset 2
 *     poll 1    [2: b]
 */
import { crashesUnder } from '#checkers/availability/crashes';
import type { Fault, History, Nanos, NodeId } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { runningMax } from '#harness/core/util/sorted';
import type { Given } from '../parts/definition.ts';
import { endOf, injected, isOk } from '../parts/history.ts';
import { damagedMinority } from '../parts/minority.ts';
import { unrepairedNodes } from '../parts/recovery.ts';
import type { Promises } from './options.ts';
import { lossPerBitFlip } from './rules/losses.ts';
import { appendsOf } from './rules/records.ts';
import { oneSequence } from './rules/sequence.ts';

export const model = ({ promises, service }: Pick<Given<Promises>, 'promises' | 'service'>): Checker[] => [
  oneSequence(promises),
  staysUp({ promises, service }),
  ...(promises.detectsDamage ? [lossPerBitFlip(promises)] : []),
];

/**
 * A power loss during an append may tear its write, except at a crash site in the simulator. A node that acknowledges a later
 * append has got over that.
 */
export function mayRefuse(history: History, promises: Promises): readonly NodeId[] {
  const appends = appendsOf(history);
  const lastEnd = runningMax(
    appends.filter((one) => !isOk(one)),
    endOf,
  );
  const isPowerCut = ({ nemesis, options }: Fault): boolean =>
    nemesis === 'power' || (options.by === 'power' && options.tears !== 'no');
  const cuts = promises.repairsTornWrites ? [] : injected(history, 'power', 'crash-point').filter(isPowerCut);
  const hasGoneOn = (node: NodeId, since: Nanos): boolean =>
    appends.some((one) => one.node === node && one.calledAt >= since && isOk(one));
  const torn = cuts
    .filter(({ from, until }) => lastEnd(({ calledAt }) => calledAt < until) >= from)
    .flatMap(({ nodes, until }) => nodes.filter((node) => !hasGoneOn(node, until)));
  return [...new Set([...unrepairedNodes(history, promises), ...torn])];
}

const staysUp = ({ promises, service }: Pick<Given<Promises>, 'promises' | 'service'>): Checker =>
  crashesUnder({
    acceptedCrashes: service.scenario.acceptedCrashes,
    steps: {
      mayRefuse: (history) => mayRefuse(history, promises),
      mayStayDown: (history) => damagedMinority(history, promises),
    },
  });
