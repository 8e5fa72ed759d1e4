/**
 * Measures the simulator's speed: the bare event loop, messages only, five-node consensus under load, and full runs with
 * faults and checkers.
 *
 * Usage: `npm run bench -- simulator`
 *
 * Figures are per CPU second, to reduce the effect of machine load. They are not comparable across machines or days.
 */
import Table from 'cli-table3';
import { linearizable } from '../checkers/consistency/linearizable.ts';
import { createRecorder } from '../harness/core/history/history.ts';
import { percentile } from '../harness/core/measure/latency.ts';
import { milliseconds, seconds } from '../harness/core/model/define.ts';
import type { NodeFactory } from '../harness/core/model/node.ts';
import type { Client, Scenario, Target } from '../harness/core/model/target.ts';
import type { History, Json, Nanos, NodeId, VariantSettings } from '../harness/core/model/types.ts';
import { runOnce } from '../harness/run/run.ts';
import { createScheduler } from '../harness/worlds/sim/scheduler.ts';
import { createSimWorld, type SimWorld } from '../harness/worlds/sim/world.ts';
import { nemeses } from '../targets/catalogue.ts';
import { consensus } from '../targets/mechanisms/consensus/patterns.ts';
import { workloads } from '../workloads/index.ts';

interface Figures {
  readonly what: string;
  readonly simulated: Nanos;
  readonly cpu: number;
  readonly events: number;
}

/** Replies to every message immediately, and does nothing else. */
const gossipNode: NodeFactory = ({ self, nodes, network }) => ({
  start() {
    for (const node of nodes) if (node !== self) network.send(node, { type: 'ping', count: 0 });
  },
  onMessage(from, body) {
    network.send(from, { type: 'ping', count: (body as { count: number }).count + 1 });
  },
  onRequest() {},
  inspect: () => null,
});

const gossip: Target = {
  name: 'gossip',
  kind: 'mechanism',
  worlds: ['sim'],
  roles: consensus.roles,
  defaultNodes: 5,
  reference: {},
  node: gossipNode,
  clients: {},
  patterns: [],
};

interface Load {
  /** Operations per second. */
  readonly rate: number;
  readonly clients: number;
}

/** Simulates five nodes under a steady read/write load. Invariants are checked, but the history is not. */
async function simulate(target: Target, duration: Nanos, load?: Load, seed = 1): Promise<number> {
  return (await record(target, duration, load, seed)).events;
}

/** Like `simulate`, and checks the history for linearizability. */
async function simulateAndCheck(duration: Nanos, load: Load, seed: number): Promise<void> {
  const { history } = await record(consensus, duration, load, seed);
  checkHistory(history, duration, load);
}

function checkHistory(history: History, duration: Nanos, load: Load): void {
  const { valid, summary } = linearizable().check(history);
  const answered = history.operations.filter(({ completion }) => completion.type === 'ok').length;
  const expected = ((duration / 1e9 - 1) * load.rate) | 0;
  if (valid !== 'valid' || answered < expected * 0.99) throw new Error(`${answered} answered, ${valid}: ${summary}`);
}

async function record(
  target: Target,
  duration: Nanos,
  load: Load | undefined,
  seed: number,
): Promise<{ readonly history: History; readonly events: number }> {
  const variant: VariantSettings = target.reference;
  const roles = target.roles(5);
  const recorder = recorderOf(target, seed, load);
  const world = createSimWorld({ target, variant, roles, seed, recorder, messages: false });
  let over = false;
  world.at(duration, () => {
    over = true;
  });
  if (load !== undefined) drive(world, recorder, target, load);
  await world.run(() => over);
  await world.close();
  return { history: recorder.end(world.now()), events: world.events() };
}

const recorderOf = (target: Target, seed: number, load: Load | undefined) =>
  createRecorder({
    pitchpole: 1,
    target: target.name,
    world: 'sim',
    seed,
    variant: target.reference,
    nodes: Object.keys(target.roles(5)),
    concurrency: load?.clients ?? 0,
    workload: 'register',
    model: 'cas-register',
    schedule: [],
  });

function drive(world: SimWorld, recorder: ReturnType<typeof createRecorder>, target: Target, load: Load): void {
  const { nodes } = world.cluster;
  const create = target.clients.register;
  if (create === undefined) throw new Error(`${target.name} has no register`);
  const idle: { readonly client: Client; readonly process: number; readonly node: NodeId }[] = [];
  for (let process = 0; process < load.clients; process++) {
    const node = nodes[process % nodes.length] as NodeId;
    idle.push({ client: create(world.connection(process, node), target.reference), process, node });
  }
  const gap = Math.round(1e9 / load.rate);
  let count = 0;
  const next = (): void => {
    world.at(world.now() + gap, next);
    const free = idle.shift();
    if (free === undefined) return;
    const input: Json = ++count % 2 === 0 ? null : count;
    const invocation = { action: input === null ? 'read' : 'write', input, key: `k${count % 5}` };
    const index = recorder.invoke(invocation, free.process, free.node, world.now(), 'main');
    free.client.invoke(invocation, (completion) => {
      recorder.complete(index, completion, world.now());
      idle.push(free);
    });
  };
  world.at(seconds(1), next);
}

/** A typical scenario of `pitchpole run`, with load, faults, observation and checking. */
const scenario: Scenario = {
  workload: 'register',
  concurrency: 10,
  rate: 50,
  duration: seconds(8),
  settle: seconds(2),
  observeEvery: milliseconds(100),
  faults: [
    {
      nemesis: 'partition',
      first: [seconds(1), seconds(2)],
      lasts: [seconds(1), seconds(2)],
      gap: [seconds(1), seconds(2)],
    },
    {
      nemesis: 'kill',
      first: [seconds(1), seconds(3)],
      lasts: [seconds(1), seconds(2)],
      gap: [seconds(1), seconds(2)],
    },
  ],
  checkers: [],
};

async function wholeRun(seed: number): Promise<void> {
  const { valid, doubts } = await runOnce({
    target: consensus,
    scenario,
    settings: consensus.reference,
    seed,
    world: 'sim',
    registries: { workloads, nemeses },
  });
  if (valid === 'invalid' || doubts.length > 0) throw new Error(`seed ${seed} is ${valid}: ${doubts.join('; ')}`);
}

/** A full fault-free run of the register workload, including its generator, the interpreter and observations every 100 ms. */
async function steadyRun(duration: Nanos, rate: number, seed: number): Promise<void> {
  const { valid, doubts } = await runOnce({
    target: consensus,
    scenario: { ...scenario, concurrency: 20, rate, duration, faults: [] },
    settings: consensus.reference,
    seed,
    world: 'sim',
    registries: { workloads, nemeses },
  });
  if (valid !== 'valid' || doubts.length > 0) throw new Error(`seed ${seed} is ${valid}: ${doubts.join('; ')}`);
}

interface Speeds {
  readonly best: number;
  readonly median: number;
}

/** The best and median speed of several runs, in simulated seconds per CPU second. */
async function speeds(times: number, simulated: Nanos, work: (seed: number) => Promise<void>): Promise<Speeds> {
  const all: number[] = [];
  for (let seed = 1; seed <= times; seed++) {
    const { cpu } = await measure('', simulated, () => work(seed).then(() => 0));
    all.push(simulated / 1e9 / cpu);
  }
  return { best: Math.max(...all), median: percentile(all, 0.5) ?? 0 };
}

const formatSpeeds = ({ best, median }: Speeds): string => `best ${best.toFixed(0)}, median ${median.toFixed(0)}`;

function bareHeap(events: number): Promise<number> {
  const scheduler = createScheduler();
  let left = events;
  const again = (gap: number): void => {
    if (--left > 50) scheduler.at(scheduler.now + gap, again, gap);
  };
  for (let i = 1; i <= 50; i++) scheduler.at(i, again, 1000 + i * 7);
  while (scheduler.step());
  return Promise.resolve(events);
}

async function measure(what: string, simulated: Nanos, work: () => Promise<number>): Promise<Figures> {
  const before = process.cpuUsage();
  const events = await work();
  const { user, system } = process.cpuUsage(before);
  return { what, simulated, cpu: (user + system) / 1e6, events };
}

const steady: Load = { rate: 100, clients: 20 };

async function main(): Promise<void> {
  await simulate(consensus, seconds(20), { rate: 200, clients: 20 });
  for (let seed = 0; seed < 20; seed++) await wholeRun(seed);

  const runs = 200;
  const repeat = async (count: number, work: (seed: number) => Promise<number>): Promise<number> => {
    let events = 0;
    for (let seed = 0; seed < count; seed++) events += await work(seed);
    return events;
  };
  const small: Load = { rate: 50, clients: 10 };
  const figures = [
    await measure('event heap only, 50 entries', 0, () => bareHeap(3_000_000)),
    await measure('messages only, 20 in flight', seconds(20), () => simulate(gossip, seconds(20))),
    await measure('consensus, 5 nodes, idle', seconds(400), () => simulate(consensus, seconds(400))),
    await measure('consensus, 5 nodes, 100 operations/s', seconds(200), () =>
      simulate(consensus, seconds(200), { rate: 100, clients: 20 }),
    ),
    await measure('consensus, 5 nodes, 1000 operations/s', seconds(20), () =>
      simulate(consensus, seconds(20), { rate: 1000, clients: 50 }),
    ),
    await measure(`${runs} x 10 s, 50 operations/s`, seconds(10 * runs), () =>
      repeat(runs, (seed) => simulate(consensus, seconds(10), small, seed)),
    ),
  ];
  const whole = await measure('whole runs', 0, () => repeat(runs, (seed) => wholeRun(seed).then(() => 1)));
  const empty = await measure('empty worlds', 0, () => repeat(1000, (seed) => simulate(gossip, 0, undefined, seed)));

  const checked = await speeds(9, seconds(100), (seed) => simulateAndCheck(seconds(100), steady, seed));
  const interpreted = await speeds(9, seconds(100), (seed) => steadyRun(seconds(100), steady.rate, seed));

  const table = new Table({
    head: ['simulator', 'simulated s per CPU s', 'events per CPU s', 'CPU s'],
    colAligns: ['left', 'right', 'right', 'right'],
    style: { head: [], border: [] },
  });
  for (const { what, simulated, cpu, events } of figures) {
    const pace = simulated === 0 ? '' : (simulated / 1e9 / cpu).toFixed(0);
    table.push([what, pace, `${(events / cpu / 1e6).toFixed(2)} M`, cpu.toFixed(2)]);
  }
  console.log(table.toString());
  console.log('five nodes, 100 operations/s, simulated seconds per CPU second over 9 runs:');
  console.log(`  recorded, invariants and linearizability checked: ${formatSpeeds(checked)}`);
  console.log(
    `  the same through the interpreter, with the register workload and observations: ${formatSpeeds(interpreted)}`,
  );
  console.log(`one run of 10 s at 50 operations/s: ${((1000 * (figures.at(-1) as Figures).cpu) / runs).toFixed(1)} ms`);
  console.log(`the same with faults, observation and checking: ${((1000 * whole.cpu) / runs).toFixed(1)} ms`);
  console.log(`creating and closing a world: ${empty.cpu.toFixed(2)} ms`);
}

await main();
