/**
 * Proof that faults of the network took effect, and that they are gone: packets that are sent between the nodes.
 *
 * Where fewer than two nodes run no probe can be sent. Then the rules that were accepted are all the evidence there is, and it says so.
 */
import type { Disturbance } from '../../../core/faults/cluster.ts';
import type { Evidence, NodeId } from '../../../core/model/types.ts';
import type { AgentContext, RunningNode } from '../context.ts';
import { isDying, isGone, stateOf } from '../processes.ts';
import { judgeDelays, judgeDisturbance, judgeLinks, judgeRest } from './link-verdicts.ts';
import { type Link, probe, type Shots } from './probe.ts';
import type { Sums } from './traffic-sums.ts';

export interface Proofs {
  /** That links are closed and open as they should be. */
  links(touched: readonly NodeId[]): Promise<Evidence>;
  delays(): Promise<Evidence>;
  disturbance(hit: readonly NodeId[], disturbance: Disturbance): Promise<Evidence>;
  /** That nothing is disturbed but what still stands. */
  rest(): Promise<Evidence>;
}

/** Headers of a datagram. */
const headers = 28;

/** @param hasRules whether this process of the node already has the rules that stand */
export function createProofs(
  context: AgentContext,
  sums: Sums,
  hasRules: (node: NodeId, pid: number) => boolean,
): Proofs {
  const { running } = context;

  /** A node that dies in the middle of a look is none that was looked at: then once more, without it. */
  const look = async (shots: Partial<Shots> = {}, patience = 3): Promise<Looked> => {
    const found = await running(Object.keys(context.nodes()));
    // One that has just started is not yet where its faults are put upon it: nothing is to be seen there. One that has just ended
    // the engine still takes to run.
    const places = found.filter(({ id, pid }) => hasRules(id, pid) && !isGone(stateOf(pid)));
    try {
      const seen = await lookAt(places, shots);
      if (patience === 0 || places.every(({ pid }) => !isGone(stateOf(pid)))) return seen;
    } catch (error) {
      const died = await Promise.all(places.map(({ pid }) => isDying(pid)));
      if (patience === 0 || !died.includes(true)) throw error;
    }
    return look(shots, patience - 1);
  };

  const lookAt = async (places: readonly RunningNode[], shots: Partial<Shots>): Promise<Looked> => {
    const closed = new Set([...sums.drops(), ...sums.holds()].map((drop) => drop.join(' ')));
    const isClosed = (from: NodeId, to: NodeId): boolean => closed.has(`${from} ${to}`);
    const standing = new Map(places.map(({ id }) => [id, sums.of(id)]));
    const isShaky = (from: NodeId): boolean => {
      const sum = standing.get(from);
      return sum !== undefined && (sum.loss > 0 || sum.rate > 0);
    };
    const latest = Math.max(0, ...[...standing.values()].map(({ mean, jitter, by }) => mean + jitter + by)) * 1000;
    const narrow = [...standing.values()].some(({ rate }) => rate > 0);
    // A double goes through the delays of its sender once more.
    const doubles = [...standing.values()].some(({ twice }) => twice > 0);
    const grace = [...standing.keys()].some(isShaky) ? 100 + latest + (narrow ? 1200 : 0) : doubles ? 25 + latest : 25;
    const links = await probe(
      places,
      (from, to) => (isClosed(from, to) || isShaky(from) ? 0 : isClosed(to, from) || isShaky(to) ? 1 : 2),
      { graceMs: grace, limitMs: 1500 + 2 * latest + grace, ...shots },
    );
    return { links, running: places.map(({ id }) => id), isClosed, isShaky };
  };

  const proveLinks = async (touched: readonly NodeId[]): Promise<Evidence> => {
    const { links, running, isClosed, isShaky } = await look();
    if (running.length < 2) return unprovable(running);
    const { took, how } = judgeLinks(links, isClosed, isShaky);
    const down = touched.filter((id) => !running.includes(id));
    return { took, how: down.length === 0 ? how : `${how}; not running, so not probed: ${down.join(' ')}` };
  };

  const proveDelays = async (): Promise<Evidence> => {
    const { links, running } = await look();
    if (running.length < 2) return unprovable(running);
    // All of them may be cut off.
    if (links.every(({ latencyMs }) => latencyMs === undefined)) return noneCame;
    return judgeDelays(links, (from) => {
      const { mean, jitter } = sums.of(from);
      return mean === 0 ? undefined : { atLeastMs: (mean - jitter) * 1000 };
    });
  };

  const proveDisturbance = async (hit: readonly NodeId[], disturbance: Disturbance): Promise<Evidence> => {
    // What another fault loses cannot show this one; a duplicate has to get through twice.
    const spared = disturbance.kind === 'loss' ? 1 : Math.min(...hit.map((id) => (1 - sums.of(id).loss) ** 2));
    const shots = shotsFor(disturbance, Object.keys(context.nodes()).length - 1, spared);
    const { links, running, isClosed } = await look(shots);
    const open = links.filter(({ from, to }) => !isClosed(from, to));
    const senders = hit.filter((id) => open.some(({ from }) => from === id));
    if (senders.length === 0 || spared < 0.02) return running.length < 2 ? unprovable(running) : noneCame;
    return judgeDisturbance(open, senders, disturbance, shots.bytes + headers);
  };

  const proveRest = async (): Promise<Evidence> => {
    const { links, running, isClosed } = await look({ copies: 20 });
    if (running.length < 2) return unprovable(running);
    return judgeRest(links, (from, to) => {
      const { loss, rate, twice, share } = sums.of(from);
      return { lost: loss > 0 || rate > 0 || isClosed(from, to), twice: twice > 0, late: share > 0 };
    });
  };

  return { links: proveLinks, delays: proveDelays, disturbance: proveDisturbance, rest: proveRest };
}

interface Looked {
  readonly links: readonly Link[];
  readonly running: readonly NodeId[];
  isClosed(from: NodeId, to: NodeId): boolean;
  isShaky(from: NodeId): boolean;
}

/** As many as it takes for the fault to hit some of them for certain: fifteen on the average. */
function shotsFor(disturbance: Disturbance, links: number, spared: number): { copies: number; bytes: number } {
  if ('share' in disturbance) {
    const copies = Math.ceil(15 / Math.max(disturbance.share * spared, 1e-9) / Math.max(1, links));
    return { copies: Math.min(3000, Math.max(20, copies)), bytes: 64 };
  }
  if (disturbance.kind !== 'bandwidth') return { copies: 3, bytes: 64 };
  // A third of a second's worth over all links, in datagrams that a real packet could be.
  const worth = disturbance.bytesPerSecond / 3 / Math.max(1, links);
  return { copies: Math.min(500, Math.max(3, Math.ceil(worth / 1000))), bytes: 1000 - headers };
}

const unprovable = (running: readonly NodeId[]): Evidence => ({
  took: true,
  how: `the rules are laid; ${running.length === 0 ? 'no node runs' : 'only one node runs'}, so no packet can prove them`,
});
const noneCame: Evidence = {
  took: true,
  how: 'the rules are laid; what they are for cannot pass through other faults',
};
