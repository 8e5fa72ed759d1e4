/** Injects and heals each fault on two throwaway containers for `pitchpole doctor`, with the code and the evidence of a run. */

import type { ActiveFault, Cluster } from '../../core/faults/cluster.ts';
import type { FaultKind, FaultOf, FaultSpec } from '../../core/faults/faults.ts';
import { createRecorder } from '../../core/history/history.ts';
import { seconds } from '../../core/model/define.ts';
import type { Target } from '../../core/model/target.ts';
import type { impossible } from './agent/protocol.ts';
import { anyAddress } from './boundary.ts';
import { type Engine, reasonOf } from './engine/engine.ts';
import { createDockerWorld } from './world.ts';

/**
 * Returns the reason for each of the named faults that did not take effect or was not healed.
 * @throws HarnessError if the containers do not start
 */
export async function tryFaults(engine: Engine, image: string, names: readonly string[]): Promise<Map<string, string>> {
  const run = { seed: 1, variant: {} };
  const recorder = createRecorder({
    ...run,
    pitchpole: 2,
    target: 'doctor',
    world: 'docker',
    nodes: Object.keys(roles),
    concurrency: 0,
    workload: 'none',
    schedule: [],
  });
  const options = { engine, roles, recorder, messages: false, powerCuttable: true, skipSweep: true };
  // The program is our own, and the faults must also be tried on an engine that cannot block connections.
  const allowed = [{ address: anyAddress }];
  const { cluster, close } = await createDockerWorld({ ...run, ...options, allowed, target: targetOn(image) });
  const failures = new Map<string, string>();
  const attempt = async (name: string, inject: () => Promise<ActiveFault | undefined>): Promise<void> => {
    const failure = names.includes(name) ? await inject().then(failureOf).catch(reasonOf) : undefined;
    if (failure !== undefined) failures.set(name, failure);
  };
  try {
    const [only] = (await cluster.processesOf?.('idle')) ?? [];
    for (const [kind, fault] of Object.entries(faultsOn(image, only?.id ?? 0))) {
      await attempt(kind, () => cluster.inject({ kind, ...fault } as FaultSpec));
    }
    await attempt('torn-write', () => cluster.tearWrite('writer'));
    await attempt('crash-point', () => crashAtSync(cluster));
    return failures;
  } finally {
    await close();
  }
}

async function crashAtSync({ trap, sleep }: Cluster): Promise<ActiveFault | undefined> {
  const { sprung } = await trap(['writer'], { operation: 1, kinds: ['sync'], moment: 'before', by: 'kill' });
  return Promise.race([sprung, sleep(seconds(30)).then(() => undefined)]);
}

async function failureOf(fault: ActiveFault | undefined): Promise<string | undefined> {
  if (fault === undefined) return 'could not be injected';
  const healed = await fault.heal();
  if (!fault.evidence.took) return `did not take effect: ${fault.evidence.how}`;
  return healed.took ? undefined : `was not healed: ${healed.how}`;
}

const roles = { idle: 'node', writer: 'node' };

/** The type requires a trial for each new kind of fault. */
type Trials = {
  [Kind in Exclude<FaultKind, 'control' | 'lost-answers' | keyof typeof impossible>]: Omit<FaultOf<Kind>, 'kind'>;
};

/** Faults that restart the node come last, because a failed restart would spoil the later trials. @param process of the node `idle` */
function faultsOn(image: string, process: number): Trials {
  const node = 'idle';
  const nodes = [node];
  const grudge = new Map([['writer', nodes]]);
  return {
    cut: { grudge },
    hold: { grudge },
    stall: { nodes },
    reset: { nodes },
    dns: { nodes, delay: 400e6 },
    slow: { nodes, mean: 50e6, jitter: 0 },
    loss: { nodes, share: 0.5 },
    duplication: { nodes, share: 0.5 },
    reordering: { nodes, share: 0.5, by: 50e6 },
    bandwidth: { nodes, bytesPerSecond: 100_000 },
    connections: { nodes, count: 10 },
    clock: { node, offset: 3600e9 },
    drift: { node, ppm: 100_000 },
    cpu: { nodes, share: 0.5 },
    memory: { nodes, bytes: 256 * 2 ** 20 },
    files: { nodes, count: 256 },
    'disk-full': { nodes },
    'disk-read-only': { nodes },
    'disk-slow': { nodes, by: 10e6 },
    'disk-error': { nodes, share: 1 },
    'disk-ignores-sync': { nodes, share: 1 },
    pause: { nodes },
    'pause-process': { node, process },
    'kill-process': { node, process },
    kill: { nodes },
    stop: { nodes },
    'disk-rot': { nodes, corruption: { kind: 'bit-flip', bits: 1 } },
    wipe: { nodes },
    power: { nodes },
    upgrade: { nodes, image, isKept: true },
  };
}

/**
 * The program on which faults are tried. It listens, reads the clock and has data. The node `writer` keeps writing, for
 * torn writes, and holds a connection, for stalls. The node `idle` writes only once, for read-only disks.
 */
const program = `
const write = () => fs.appendFileSync('/data/log', 'x'.repeat(1000), { flush: true });
write();
setInterval(os.hostname() === 'writer' ? write : Date.now, 50);
net.createServer((socket) => socket.on('error', () => {}).resume()).listen(7000);
const connect = () => net.connect(7000, 'idle').once('error', () => setTimeout(connect, 50));
if (os.hostname() === 'writer') connect();
process.on('SIGTERM', () => process.exit());
`;

const targetOn = (image: string): Target => ({
  name: 'doctor',
  kind: 'system',
  worlds: ['docker'],
  roles: () => roles,
  defaultNodes: 2,
  reference: {},
  system: { container: () => ({ image, command: ['node', '-e', program], ports: [7000], dataFolder: '/data' }) },
  clients: {},
  patterns: [],
});
