/** What a check of a fault can do: let time pass, ask, and compare what nodes feel before, meanwhile and after. */
import { expect } from 'vitest';
import type { ActiveFault, Cluster } from '../../harness/core/faults/cluster.ts';
import type { Reply } from '../../harness/core/model/target.ts';
import type { Json, Nanos, NodeId } from '../../harness/core/model/types.ts';
import type { Felt, Heard } from './probe.ts';

/** A running cluster of three probes, `n1` to `n3`. */
export interface Bench {
  readonly cluster: Cluster;
  /** Lets time go by, in the world's own measure. */
  pass(milliseconds: number): Promise<void>;
  ask(node: NodeId, body: Json, timeout: Nanos): Promise<Reply>;
}

export type Check = (bench: Bench) => Promise<void>;

export const window = 1000;
export const ms = 1_000_000;

export async function look({ cluster, pass }: Bench, node: NodeId): Promise<Felt> {
  for (let attempt = 0; attempt < 200; attempt++) {
    const seen = await cluster.inspect(node);
    if (seen !== undefined) return seen.state as unknown as Felt;
    await pass(50);
  }
  throw new Error(`${node} does not say what it feels`);
}

/** What `to` hears of `from` within a while. */
export async function hears(bench: Bench, from: NodeId, to: NodeId): Promise<Heard & { readonly sent: number }> {
  const [before, sender] = [await look(bench, to), await look(bench, from)];
  await bench.pass(window);
  const [after, sentNow] = [await look(bench, to), await look(bench, from)];
  const none: Heard = { count: 0, twice: 0, late: 0, altered: 0 };
  const [a, b] = [before.heard[from] ?? none, after.heard[from] ?? none];
  return {
    count: b.count - a.count,
    twice: b.twice - a.twice,
    late: b.late - a.late,
    altered: b.altered - a.altered,
    sent: sentNow.sent - sender.sent,
  };
}

/** What a node feels within a while: differences of counters, means of times. `ticks`: messages sent to each other node. */
export async function feels(bench: Bench, node: NodeId, over = window): Promise<Felt & { readonly ticks: number }> {
  const before = await look(bench, node);
  await bench.pass(over);
  const after = await look(bench, node);
  return {
    ...after,
    ticks: after.sent - before.sent,
    syncs: after.syncs - before.syncs,
    failedSyncs: after.failedSyncs - before.failedSyncs,
    refusedWrites: after.refusedWrites - before.refusedWrites,
    wallMs: after.wallMs - before.wallMs,
    monotonicMs: after.monotonicMs - before.monotonicMs,
  };
}

export const took = async (pending: Promise<ActiveFault>): Promise<ActiveFault> => {
  const active = await pending;
  expect(active.evidence).toMatchObject({ took: true });
  return active;
};
export const heal = async (active: ActiveFault): Promise<void> => {
  expect(await active.heal()).toMatchObject({ took: true });
};

/** A healthy link: next to everything arrives, once, in order. */
export async function isWell(bench: Bench, from: NodeId = 'n1', to: NodeId = 'n2'): Promise<void> {
  const well = await hears(bench, from, to);
  expect(well.count).toBeGreaterThan(well.sent * 0.7);
  expect(well.twice).toBe(0);
}

export const inContainers = ({ cluster }: Bench): boolean => cluster.world === 'docker';
