/** Network faults between nodes. Changes are applied one at a time, and never wait for a probe: they cancel it, and it starts again. */
import type { Evidence, NodeId } from '../../../../core/model/types.ts';
import type { AgentContext } from '../context.ts';
import { createLane } from '../lane.ts';
import type { ProbedFault } from '../protocol.ts';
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

type NetworkFault = ProbedFault | StallFault;

export function createTraffic(context: AgentContext): Traffic {
  const totals = createTrafficTotals(context);
  const stalls = createStalls(context);
  const { apply, hasRules, ...rules } = createNodeRules(context, totals, stalls);
  const changes = createLane();
  const probes = createLane();
  let nextChange = new AbortController();

  function change(work: () => Promise<Evidence>): Promise<Evidence> {
    nextChange.abort();
    nextChange = new AbortController();
    return changes.add(work);
  }

  async function probeUndisturbed(fault: ProbedFault, isHealed: boolean): Promise<Evidence> {
    for (;;) {
      const { signal } = nextChange;
      await changes.add(async () => {});
      try {
        const evidence = await verify(createTrafficChecks(context, totals, hasRules, signal), fault, isHealed);
        if (!signal.aborted) return evidence;
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    }
  }

  return {
    ...rules,
    inject: (fault) =>
      change(async () => {
        const evidence = fault.kind === 'stall' ? await stalls.begin(fault) : { took: true, how: 'rules installed' };
        await apply(touchedBy(fault));
        return evidence;
      }),
    heal: (fault) =>
      change(async () => {
        if (fault.kind === 'stall') return stalls.end(fault).finally(() => apply(fault.nodes));
        const released = await apply(touchedBy(fault));
        return { took: true, how: fault.kind === 'hold' ? `${released} held packets were released` : 'rules removed' };
      }),
    async probe(fault, isHealed) {
      if (fault.kind === 'hold' && fault.isAtReceiver && !isHealed) {
        // Probes would fill the first slices, and take longer than a node may stay without messages. The heal counts the packets.
        const receivers = new Set(fault.drops.map(([, to]) => to));
        return { took: true, how: `incoming packets are queued at ${[...receivers].join(' ')}` };
      }
      return probes.add(() => probeUndisturbed(fault, isHealed));
    },
  };
}

function touchedBy(fault: NetworkFault): readonly NodeId[] {
  if (fault.kind === 'stall') return fault.nodes;
  if (fault.kind !== 'disturb') return [...new Set(fault.drops.flat())];
  return fault.disturbance.kind === 'loss' ? fault.peers : fault.nodes;
}

function verify(checks: TrafficChecks, fault: ProbedFault, isHealed: boolean): Promise<Evidence> {
  if (fault.kind !== 'disturb') return checks.links(touchedBy(fault));
  if (fault.disturbance.kind === 'slow') return checks.delays(fault);
  return isHealed ? checks.healed(fault) : checks.disturbance(fault);
}
