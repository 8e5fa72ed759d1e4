/** Injects and heals several faults and prints the evidence. A test runs this as a non-root user. */
import { createToyWorld } from './toy-world.ts';

const world = await createToyWorld(3, { powerCuttable: true });
const { cluster } = world;
const evidence: Record<string, unknown> = {};
for (const [name, inject] of Object.entries({
  cut: () => cluster.inject({ kind: 'cut', grudge: new Map([['n1', ['n2', 'n3']]]) }),
  pause: () => cluster.inject({ kind: 'pause', nodes: ['n2'] }),
  clock: () => cluster.inject({ kind: 'clock', node: 'n3', offset: 60_000_000_000 }),
  kill: () => cluster.inject({ kind: 'kill', nodes: ['n1'] }),
  power: () => cluster.inject({ kind: 'power', nodes: ['n2'] }),
})) {
  const active = await inject();
  const healed = await active.heal();
  evidence[name] = { injected: active.evidence, healed };
}
await world.close();
process.stdout.write(`${JSON.stringify({ uid: process.getuid?.(), run: world.runId, evidence })}\n`);
