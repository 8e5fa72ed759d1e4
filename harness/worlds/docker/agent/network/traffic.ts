/**
 * Injects and heals network faults between nodes, one change at a time. A change never waits for a running probe: the
 * probe is cancelled, and starts again afterwards.
 */

import type { Evidence, NodeId } from '#harness/core/model/types';
import type { AgentContext } from '../context.ts';
import { createLane } from '../lane.ts';
import type { ProbedFault } from '../protocol.ts';
import { type LookupFault, probeLookups } from './lookups.ts';
import { createNodeRules, type NodeRules } from './node-rules.ts';
import { createStalls, type StallFault } from './stalls.ts';
import { createTrafficChecks, type TrafficChecks } from './traffic-checks.ts';
import { createTrafficTotals } from './traffic-totals.ts';

export interface Traffic extends Omit<NodeRules, 'apply' | 'hasRules'> {
  /** Call as soon as the lease has begun. */
  inject(fault: NetworkFault): Promise<Evidence>;
  /** Call as soon as the lease has ended. */
  heal(fault: NetworkFault): Promise<Evidence>;
  probe(fault: ProbedFault, isHealed: boolean): Promise<Evidence>;
}

type NetworkFault = ProbedFault | StallFault | LookupFault;
type ProbeOutcome = { readonly kind: 'done'; readonly evidence: Evidence } | { readonly kind: 'cancelled' };

export function createTraffic(context: AgentContext): Traffic {
  const totals = createTrafficTotals(context);
  const stalls = createStalls(context);
  const { apply, hasRules, ...rules } = createNodeRules(context, totals, stalls);
  const changes = createLane();
  const probes = createLane();
  let nextChange = new AbortController();

  /** The results of the probes since the last change. All cuts and holds between the same nodes share one probe. */
  const proofs = new Map<string, Evidence>();

  function change({ kind }: NetworkFault, work: () => Promise<Evidence>): Promise<Evidence> {
    // A probe opens new connections, by their addresses. Neither of these faults changes its result.
    if (kind !== 'stall' && kind !== 'dns') {
      nextChange.abort();
      nextChange = new AbortController();
      proofs.clear();
    }
    return changes.add(work);
  }

  async function tryProbe(fault: ProbedFault, isHealed: boolean): Promise<ProbeOutcome> {
    const { signal } = nextChange;
    const key = JSON.stringify(fault.kind === 'disturb' ? [fault, isHealed] : touchedBy(fault).toSorted());
    await changes.add(async () => {});
    try {
      const evidence =
        proofs.get(key) ?? (await verify(createTrafficChecks(context, totals, hasRules, signal), fault, isHealed));
      signal.throwIfAborted();
      proofs.set(key, evidence);
      return { kind: 'done', evidence };
    } catch (error) {
      if (signal.aborted) return { kind: 'cancelled' };
      throw error;
    }
  }

  return {
    ...rules,
    inject: (fault) =>
      change(fault, async () => {
        const evidence = fault.kind === 'stall' ? await stalls.begin(fault) : { took: true, how: 'rules installed' };
        await apply(touchedBy(fault));
        return fault.kind === 'dns' ? probeLookups(context, fault.nodes) : evidence;
      }),
    heal: (fault) =>
      change(fault, async () => {
        if (fault.kind === 'stall') return stalls.end(fault).finally(() => apply(fault.nodes));
        const released = await apply(touchedBy(fault));
        if (fault.kind === 'dns') return probeLookups(context, fault.nodes);
        return { took: true, how: fault.kind === 'hold' ? `${released} held packets were released` : 'rules removed' };
      }),
    async probe(fault, isHealed) {
      if (fault.kind === 'hold' && fault.isAtReceiver && !isHealed) {
        // Probes would fill the first slices, and take longer than a node may stay without messages. The heal counts the packets.
        const receivers = new Set(fault.drops.map(([, to]) => to));
        return { took: true, how: `incoming packets are queued at ${[...receivers].join(' ')}` };
      }
      for (;;) {
        // The probe of an injection is urgent, because the heal waits for it.
        const outcome = await probes.add(() => tryProbe(fault, isHealed), !isHealed);
        if (outcome.kind === 'done') return outcome.evidence;
      }
    },
  };
}

function touchedBy(fault: NetworkFault): readonly NodeId[] {
  if (fault.kind === 'stall' || fault.kind === 'dns') return fault.nodes;
  if (fault.kind !== 'disturb') return [...new Set(fault.drops.flat())];
  return fault.disturbance.kind === 'loss' ? fault.peers : fault.nodes;
}

function verify(checks: TrafficChecks, fault: ProbedFault, isHealed: boolean): Promise<Evidence> {
  if (fault.kind !== 'disturb') return checks.links(touchedBy(fault));
  if (fault.disturbance.kind === 'slow') return checks.delays(fault);
  return isHealed ? checks.healed(fault) : checks.disturbance(fault);
}
