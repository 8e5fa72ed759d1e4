/** Clocks of containers that jump or drift, proven by asking the node for the time. */
import { setTimeout as pause } from 'node:timers/promises';
import type { FaultTable } from '../../core/faults/faults.ts';
import type { Evidence, Nanos } from '../../core/model/types.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { type ClusterParts, type Injector, join } from './injector.ts';

export function clockFaults(
  { target }: ClusterParts,
  { nodeOf, activeFault, lease, report, stir }: Injector,
): Pick<FaultTable, 'clock' | 'drift'> {
  const watched = target.system !== undefined;

  /**
   * How far the node's clock is from ours, in nanoseconds, and how wrong that may be: it was read at some time between the
   * question and the answer, which on a busy machine are far apart. Only differences of two such readings mean anything.
   */
  const clockError = async (node: ContainerNode): Promise<Reading | undefined> => {
    if (target.system !== undefined) return undefined;
    const before = performance.now();
    const seen = await report(node, 1000);
    const after = performance.now();
    return seen === undefined
      ? undefined
      : {
          at: ((before + after) / 2) * 1e6,
          off: (seen.wall - (before + after) / 2) * 1e6,
          doubt: ((after - before) / 2) * 1e6,
        };
  };

  /** The action's own evidence, and that the node, asked for the time, is off by so much more. */
  const moving = async (
    node: ContainerNode,
    action: () => Promise<Evidence>,
    wanted: (before: Reading, after: Reading) => Nanos,
  ): Promise<Evidence> => {
    const { done, alone } = await stir(node.id, async () => ({
      before: await clockError(node),
      set: await action(),
      after: await clockError(node),
    }));
    const { before, set, after } = done;
    // What something else came between proves nothing.
    if (before === undefined || after === undefined || !set.took || !alone) return set;
    return join([set, judgeMove(before, after, wanted(before, after))]);
  };

  return {
    async clock({ node: id, offset }) {
      const node = nodeOf(id);
      let heal: (() => Promise<Evidence>) | undefined;
      const injectNow = async (): Promise<Evidence> => {
        const standing = await lease({ kind: 'clock', node: id, offset, watched });
        heal = standing.heal;
        return standing.evidence;
      };
      const evidence = await moving(node, injectNow, () => offset);
      return activeFault(evidence, () => moving(node, heal as () => Promise<Evidence>, () => -offset));
    },
    async drift({ node: id, ppm }) {
      const node = nodeOf(id);
      const { done: drift } = await stir(id, () => lease({ kind: 'drift', node: id, ppm, watched }));
      const { evidence } = drift;
      const heal = async (): Promise<Evidence> => (await stir(id, drift.heal)).done;
      if (!evidence.took) return activeFault(evidence, heal);
      const gained = await moving(
        node,
        async () => {
          await pause(300);
          return evidence;
        },
        (before, after) => ((after.at - before.at) * ppm) / 1e6,
      );
      return activeFault(gained, heal);
    },
  };
}

interface Reading {
  /** When, on the harness's own monotonic clock. */
  readonly at: Nanos;
  readonly off: Nanos;
  readonly doubt: Nanos;
}

function judgeMove(before: Reading, after: Reading, wanted: Nanos): Evidence {
  const moved = after.off - before.off;
  const doubt = before.doubt + after.doubt;
  const how = `asked for the time, it moved by ${(moved / 1e6).toFixed(0)} ms`;
  // Slewing and rounding, and the doubt of both readings; but never so much that no movement would pass for one.
  const tolerance = Math.min(50_000_000 + doubt, Math.abs(wanted) / 2 + 5_000_000);
  // What is smaller than the doubt cannot be seen from here: then the agent's own reading has to do.
  if (Math.abs(wanted) < 2 * doubt + 5_000_000) return { took: true, how };
  return { took: Math.abs(moved - wanted) < tolerance, how };
}
