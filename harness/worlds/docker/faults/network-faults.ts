/** Network faults between containers. The fault agent injects all of them. */
import type { ActiveFault, Grudge } from '#harness/core/faults/cluster';
import type { Disturbance, FaultOf, FaultTable } from '#harness/core/faults/faults';
import type { Evidence, NodeId } from '#harness/core/model/types';
import type { Drop, ProbedFault } from '../agent/protocol.ts';
import type { ClusterParts, Injector } from './injector.ts';
import { injectAndProbe } from './probed-faults.ts';

type NetworkFault = 'cut' | 'hold' | 'stall' | 'dns' | 'reset' | Disturbance['kind'];

/** @param active counts the active cuts, during which nodes must be started one at a time */
export function networkFaults(
  parts: ClusterParts,
  injector: Injector,
  active: { cuts: number },
): Pick<FaultTable, NetworkFault> {
  const { agent, nodes: allNodes } = parts;
  const { activeFault, leased } = injector;
  const probed = (fault: ProbedFault): Promise<ActiveFault> => injectAndProbe(parts, injector, fault);
  const disturb = ({ nodes, peers = [...allNodes.keys()], ...disturbance }: FaultOf<Disturbance['kind']>) =>
    probed({ kind: 'disturb', nodes: unique(nodes), peers: unique(peers), disturbance });
  return {
    slow: disturb,
    loss: disturb,
    duplication: disturb,
    reordering: disturb,
    bandwidth: disturb,
    async cut({ grudge }) {
      if (dropsOf(grudge).length === 0) return activeFault(noLink, async () => noLink);
      active.cuts++;
      const { evidence, heal } = await probed({ kind: 'cut', drops: dropsOf(grudge) });
      return activeFault(evidence, () =>
        heal().finally(() => {
          active.cuts--;
        }),
      );
    },
    async hold({ grudge, isAtReceiver }) {
      const drops = dropsOf(grudge);
      if (drops.length === 0) return activeFault(noLink, async () => noLink);
      if (!isAtReceiver) return probed({ kind: 'hold', drops });
      return {
        ...(await probed({ kind: 'hold', drops, isAtReceiver })),
        async release(from, to, span) {
          await agent.ask({ do: 'release-packets', from, to, span });
        },
      };
    },
    stall: ({ nodes }) => leased({ kind: 'stall', nodes: unique(nodes) }),
    dns: (fault) => leased({ ...fault, nodes: unique(fault.nodes) }),
    async reset({ nodes, peers }) {
      const evidence = await agent.prove({ do: 'reset', nodes: unique(nodes), peers });
      return activeFault(evidence, async () => ({
        took: true,
        how: 'nothing to heal: new connections are unaffected',
      }));
    },
  };
}

/** A single-node cluster has no links to cut. */
const noLink: Evidence = { took: false, how: 'there is no link between nodes', nothingToDo: true };

const unique = (nodes: readonly NodeId[]): NodeId[] => [...new Set(nodes)];

function dropsOf(grudge: Grudge): Drop[] {
  const drops: Drop[] = [];
  for (const [to, dropped] of grudge) for (const from of dropped) if (from !== to) drops.push([from, to]);
  return drops;
}
