/** What the document recommends and claims of bulkheads, for runs to show. */

import { quantile } from '../../../../harness/core/measure/series.ts';
import { readSettings } from '../../../../harness/core/model/settings.ts';
import type { Claim, Resolution, Signal } from '../../../../harness/core/model/target.ts';
import type { History, Operation } from '../../../../harness/core/model/types.ts';
import { field, numberField } from '../../parts/fields.ts';
import { changeSettings, wellAgain } from '../../parts/recovery.ts';
import { reference } from '../bulkhead.ts';

/** Whether it is for a service that is well; one that hangs cannot be helped. */
const isForHealthy = ({ faults }: History, { input }: Operation): boolean =>
  !faults.some(({ nemesis, nodes }) => nemesis === 'dependency' && nodes.includes(String(field(input, 'to'))));

export const queueOrReject: Resolution = {
  quote: 'Recovery: Queue or reject',
  about: 'each service gets a pool of its own with a short queue, and whoever finds that full is refused',
  act: changeSettings({ isPartitioned: true, isBounded: true, returnsPermits: true }, 'caller'),
  recoveredAt: (history, since) =>
    wellAgain((call) => (isForHealthy(history, call) ? call.completion.type === 'ok' : undefined))(history, since),
};

/** What an operator sees of a pool that has nothing left, whatever took it. */
export const exhausted: Signal = {
  name: 'exhausted-pools',
  quote: 'Pool exhaustion',
  fires({ header, observations }) {
    const { poolSize, queueLength } = readSettings(reference, header.variant);
    const services = header.nodes.length - 1;
    for (const { at, node, metrics, state } of observations) {
      const [inUse, waiting] = [metrics.bulkhead_permits_in_use ?? 0, metrics.bulkhead_queue_length ?? 0];
      const open = numberField(state, 'open', inUse);
      if (inUse >= 0.9 * services * poolSize) return { at, because: `${inUse} of all permits were taken at ${node}` };
      if (waiting > services * queueLength) return { at, because: `${waiting} calls waited for a permit at ${node}` };
      if (inUse > open) return { at, because: `${inUse} permits were taken at ${node}, for ${open} calls` };
    }
    return undefined;
  },
};

export const completeIsolation: Claim = {
  id: 'bulkhead/isolation-complete',
  quote: 'Isolation: Complete between pools',
  measure({ fixed }) {
    const fault = fixed?.faults.find(({ nemesis, skipped }) => nemesis === 'dependency' && skipped === undefined);
    if (fixed === undefined || fault === undefined) return undefined;
    const { from, until = fixed.endedAt } = fault;
    const healthy = fixed.operations.filter((call) => isForHealthy(fixed, call));
    const calls = (isDuring: boolean) =>
      healthy.filter(({ calledAt }) => (calledAt >= from && calledAt < until) === isDuring);
    const latency = (isDuring: boolean): number =>
      quantile(
        calls(isDuring).map(({ calledAt, returnedAt = fixed.endedAt }) => (returnedAt - calledAt) / 1e6),
        0.9,
      ) ?? 0;
    const failed = calls(true).filter(({ completion }) => completion.type !== 'ok').length;
    const [during, before] = [latency(true), latency(false)];
    const measured = `while ${fault.nodes.join(' ')} hung ${failed} of ${calls(true).length} calls to the others failed, and 90 % were answered within ${during.toFixed(1)} ms; at other times within ${before.toFixed(1)} ms`;
    return { measured, holds: failed === 0 && during <= 2 * before };
  },
};
