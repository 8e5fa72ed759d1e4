/** A controller for tests to kill. It injects faults of many kinds, prints its run id and waits. */
import { createToyWorld } from './toy-world.ts';

const world = await createToyWorld(4, { powerCuttable: true });
const { cluster } = world;
await cluster.inject({ kind: 'cut', grudge: new Map([['n1', ['n2', 'n3', 'n4']]]) });
await cluster.inject({ kind: 'pause', nodes: ['n2'] });
await cluster.inject({ kind: 'clock', node: 'n3', offset: 3_600_000_000_000 });
await cluster.inject({ kind: 'kill', nodes: ['n4'] });
await cluster.inject({ kind: 'hold', grudge: new Map([['n3', ['n1']]]) });
await cluster.inject({ kind: 'loss', nodes: ['n1'], share: 0.5 });
await cluster.inject({ kind: 'drift', node: 'n3', ppm: 100_000 });
await cluster.inject({ kind: 'disk-full', nodes: ['n1'] });
await cluster.inject({ kind: 'disk-read-only', nodes: ['n3'] });
await cluster.inject({ kind: 'disk-slow', nodes: ['n3'], by: 200_000_000 });
await cluster.inject({ kind: 'files', nodes: ['n1'], count: 64 });
process.stdout.write(`${JSON.stringify({ run: world.runId })}\n`);
setInterval(() => {}, 60_000);
