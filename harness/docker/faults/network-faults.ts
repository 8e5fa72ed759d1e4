/** Faults of the network between containers, all carried by the fault agent. */
import type { Grudge } from '../../core/faults/cluster.ts';
import type { Disturbance, FaultTable } from '../../core/faults/faults.ts';
import type { Evidence, NodeId } from '../../core/model/types.ts';
import type { Drop } from '../agent/protocol.ts';
import type { AgentLink } from '../agent-link.ts';
import type { Injector } from './injector.ts';

type NetworkFault = 'cut' | 'hold' | 'reset' | Disturbance['kind'];

/** @param standing told how many cuts stand: whoever starts a node while one does must not hurry */
export function networkFaults(
  { activeFault, lease, leased }: Injector,
  agent: AgentLink,
  standing: { cuts: number },
): Pick<FaultTable, NetworkFault> {
  const disturb = ({ nodes, ...disturbance }: Disturbance & { readonly nodes: readonly NodeId[] }) =>
    leased({ kind: 'disturb', nodes: each(nodes), disturbance });
  return {
    slow: disturb,
    loss: disturb,
    duplication: disturb,
    reordering: disturb,
    bandwidth: disturb,
    async cut({ grudge }) {
      if (dropsOf(grudge).length === 0) return activeFault(noLink, async () => noLink);
      standing.cuts++;
      const { evidence, heal } = await lease({ kind: 'cut', drops: dropsOf(grudge) });
      return activeFault(evidence, () =>
        heal().finally(() => {
          standing.cuts--;
        }),
      );
    },
    async hold({ grudge }) {
      const drops = dropsOf(grudge);
      return drops.length === 0 ? activeFault(noLink, async () => noLink) : leased({ kind: 'hold', drops });
    },
    async reset({ nodes }) {
      const evidence = await agent.prove({ do: 'reset', nodes: each(nodes) });
      return activeFault(evidence, async () => ({
        took: true,
        how: 'there is nothing to heal: new connections are open',
      }));
    },
  };
}

/** A cluster of one has nobody to be cut off from. */
const noLink: Evidence = { took: false, how: 'there is no link between nodes', nothingToDo: true };

const each = (nodes: readonly NodeId[]): NodeId[] => [...new Set(nodes)];

function dropsOf(grudge: Grudge): Drop[] {
  const drops: Drop[] = [];
  for (const [to, dropped] of grudge) for (const from of dropped) if (from !== to) drops.push([from, to]);
  return drops;
}
