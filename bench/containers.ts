/**
 * Measures the overhead of containers: cluster startup time, the time to inject and heal each fault (including
 * verification), and request throughput through a published port.
 *
 * Usage: `npx tsx bench/containers.ts`
 */
import Table from 'cli-table3';
import type { Cluster } from '../harness/core/faults/cluster.ts';
import type { FaultSpec } from '../harness/core/faults/faults.ts';
import { percentile } from '../harness/core/measure/latency.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { connectEngine, requireEngine } from '../harness/docker/engine/engine.ts';
import { createToyWorld, type ToyWorld } from '../harness/docker/testing/toy-world.ts';

/** The duration of each load test. */
const loadMs = 3000;

async function main(): Promise<void> {
  const { version } = await requireEngine(connectEngine());
  console.log(`five nodes in containers, Docker ${version}\n`);
  const began = performance.now();
  const world = await createToyWorld(5, { powerCuttable: true });
  const up = performance.now() - began;
  const faults = new Table({ head: ['fault', 'inject ms', 'heal ms', 'evidence'] });
  const loads = new Table({ head: ['operation', 'clients', 'per second', 'p50 ms', 'p99 ms'] });
  try {
    const { cluster } = world;
    const grudge = new Map([
      ['n1', ['n2', 'n3']],
      ['n2', ['n1']],
      ['n3', ['n1']],
    ]);
    faults.push(
      await timed('cut, 4 of 20 links', cluster, { kind: 'cut', grudge }),
      await timed('slow, one node', cluster, { kind: 'slow', nodes: ['n1'], mean: 10e6, jitter: 0 }),
      await timed('pause', cluster, { kind: 'pause', nodes: ['n2'] }),
      await timed('clock', cluster, { kind: 'clock', node: 'n3', offset: 10e9 }),
      await timed('kill', cluster, { kind: 'kill', nodes: ['n4'] }),
      await timed('power cut', cluster, { kind: 'power', nodes: ['n5'] }),
    );
    for (const clients of [1, 20]) {
      loads.push(await load('echo', clients, world, { verb: 'echo', value: 1 }));
      loads.push(await load('append and fsync', clients, world, { verb: 'append', sync: true }));
    }
  } finally {
    const closing = performance.now();
    await world.close();
    console.log(
      `up in ${(up / 1000).toFixed(1)} s, removed in ${((performance.now() - closing) / 1000).toFixed(1)} s\n`,
    );
  }
  console.log(`${faults}\n\n${loads}`);
}

async function timed(name: string, cluster: Cluster, fault: FaultSpec): Promise<[string, string, string, string]> {
  const began = performance.now();
  const active = await cluster.inject(fault);
  const injectedAt = performance.now();
  const healed = await active.heal();
  const evidence = active.evidence.took && healed.took ? 'verified' : `${active.evidence.how} / ${healed.how}`;
  return [name, (injectedAt - began).toFixed(0), (performance.now() - injectedAt).toFixed(0), evidence];
}

/** Runs closed-loop clients that send their requests to the nodes in round-robin order. */
async function load(
  name: string,
  clients: number,
  world: ToyWorld,
  body: { verb: string; value?: number; sync?: boolean },
) {
  const { nodes } = world.cluster;
  const times: number[] = [];
  const end = performance.now() + loadMs;
  const client = async (number: number): Promise<void> => {
    for (let count = number; performance.now() < end; count++) {
      const began = performance.now();
      await world.answer(nodes[count % nodes.length] as string, body);
      times.push(performance.now() - began);
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, number) => client(number)));
  const at = (share: number): string => (percentile(times, share) ?? 0).toFixed(2);
  return [name, clients, Math.round(times.length / (loadMs / 1000)), at(0.5), at(0.99)];
}

await main().catch((error: unknown) => {
  if (!(error instanceof HarnessError) || error.code !== 'missing') throw error;
  console.log(`SKIPPED: containers are unavailable. ${error.message} ${error.hint}`);
});
