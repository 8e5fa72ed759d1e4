/**
 * Crash points: machines that die at a chosen operation of their disks. The faults are those of `kill` and `powerCut`; here
 * is only when they fall.
 *
 * It falls in the middle of a handler, not between two events. What the handler had sent by then is on
 * its way, and what it would have done next never happens.
 */
import type { ActiveFault, Cluster } from '../../core/faults/cluster.ts';
import type { Nanos, NodeId } from '../../core/model/types.ts';
import { outside } from '../guard.ts';
import type { Injector } from '../injector.ts';
import type { Witness } from './disk-access.ts';

export const createTrap =
  ({ hostsOf }: Injector, inject: Cluster['inject']): Cluster['trap'] =>
  async (nodes, { operation: wanted, moment, kinds, file, by }) => {
    const hosts = hostsOf(nodes);
    let count = 0;
    let givenUp = false;
    let spring: (active: ActiveFault) => void = () => {};
    const sprung = new Promise<ActiveFault>((resolve) => {
      spring = resolve;
    });
    const witness: Witness = (operation, name) => {
      if (kinds?.includes(operation) === false || file?.test(name) === false) return undefined;
      return ++count === wanted ? { moment, fire } : undefined;
    };
    const remove = (): void => {
      for (const { witnesses } of hosts) {
        const place = witnesses.indexOf(witness);
        if (place >= 0) witnesses.splice(place, 1);
      }
    };
    const disarm = (): number => {
      givenUp = true;
      remove();
      return count;
    };
    const fire = (torn?: string): void => {
      const active = outside(() => inject({ kind: by, nodes }));
      // Not before the handler has ended: until then the dead are kept from their disk.
      void active.then((landed) => {
        // A sync that was under way when the trap was taken away: nobody waits for what comes of it, so the nodes start again at once.
        if (givenUp) return void landed.heal();
        remove();
        const { took, how } = landed.evidence;
        spring(torn === undefined ? landed : { ...landed, evidence: { took, how: `${how}; ${torn}` } });
      });
    };
    for (const { witnesses } of hosts) witnesses.push(witness);
    return { sprung, disarm };
  };

/** How long a node has to write something, before there is nothing to tear. */
const patience: Nanos = 2_000_000_000;

export async function tearWrite(
  { trap, sleep }: Pick<Cluster, 'trap' | 'sleep'>,
  node: NodeId,
): Promise<ActiveFault | undefined> {
  const { sprung, disarm } = await trap([node], {
    ...{ operation: 1, moment: 'midway', kinds: ['append', 'write'], by: 'power' },
  });
  const inVain = sleep(patience).then(() => {
    disarm();
    return undefined;
  });
  return Promise.race([sprung, inVain]);
}
