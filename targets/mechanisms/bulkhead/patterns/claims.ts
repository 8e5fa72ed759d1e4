/** The specification's recommended resolution and claim for bulkheads, and the signal for an exhausted pool. */

import { percentile } from '#harness/core/measure/latency';
import { readSettings } from '#harness/core/model/settings';
import type { History, Operation } from '#harness/core/model/types';
import type { Claim, Resolution, Signal } from '#targets/catalogue/flaws';
import { field, numberField } from '../../parts/fields.ts';
import { changeSettings, healthyAgain } from '../../parts/recovery.ts';
import { reference } from '../bulkhead.ts';

/** Whether the call goes to a healthy service. A bulkhead cannot help calls to the hanging one. */
const isForHealthy = ({ faults }: History, { input }: Operation): boolean =>
  !faults.some(({ nemesis, nodes }) => nemesis === 'dependency' && nodes.includes(String(field(input, 'to'))));

export const queueOrReject: Resolution = {
  quote: 'Let calls wait briefly for a full pool, then refuse them',
  about: 'each service gets its own pool with a short queue, and calls are rejected when it is full',
  act: changeSettings({ isPartitioned: true, isBounded: true, returnsPermits: true }, 'caller'),
  recoveredAt: (history, since) =>
    healthyAgain((call) => (isForHealthy(history, call) ? call.completion.type === 'ok' : undefined))(history, since),
};

/** Fires on the symptoms of pool exhaustion that an operator can see, whatever the cause. */
export const exhausted: Signal = {
  name: 'exhausted-pools',
  quote: 'Permits run out, or calls pile up waiting for one',
  fires({ header, observations }) {
    const { poolSize, queueLength } = readSettings(reference, header.variant);
    const services = header.nodes.length - 1;
    for (const { at, node, metrics, state } of observations) {
      const [inUse, waiting] = [metrics.bulkhead_permits_in_use ?? 0, metrics.bulkhead_queue_length ?? 0];
      const open = numberField(state, 'open', inUse);
      if (inUse >= 0.9 * services * poolSize)
        return { at, because: `${inUse} permits, nearly all, were in use at ${node}` };
      if (waiting > services * queueLength) return { at, because: `${waiting} calls waited for a permit at ${node}` };
      if (inUse > open) return { at, because: `${inUse} permits were in use at ${node} for only ${open} calls` };
    }
    return undefined;
  },
};

export const completeIsolation: Claim = {
  id: 'bulkhead/isolation-complete',
  quote: 'A full pool has no effect on the other pools',
  measure({ fixed }) {
    const fault = fixed?.faults.find(({ nemesis, skipped }) => nemesis === 'dependency' && skipped === undefined);
    if (fixed === undefined || fault === undefined) return undefined;
    const { from, until = fixed.endedAt } = fault;
    const healthy = fixed.operations.filter((call) => isForHealthy(fixed, call));
    const calls = (isDuring: boolean) =>
      healthy.filter(({ calledAt }) => (calledAt >= from && calledAt < until) === isDuring);
    const latency = (isDuring: boolean): number =>
      percentile(
        calls(isDuring).map(({ calledAt, returnedAt = fixed.endedAt }) => (returnedAt - calledAt) / 1e6),
        0.9,
      ) ?? 0;
    const failed = calls(true).filter(({ completion }) => completion.type !== 'ok').length;
    const [during, before] = [latency(true), latency(false)];
    const measured = `while ${fault.nodes.join(' ')} hung, ${failed} of ${calls(true).length} calls to other services failed and their p90 latency was ${during.toFixed(1)} ms (baseline: ${before.toFixed(1)} ms)`;
    return { measured, holds: failed === 0 && during <= 2 * before };
  },
};
