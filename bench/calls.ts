/**
 * Measures how much throughput the recording of calls costs. Two copies of the example shop run side by side, one with
 * recording. Clients saturate them in turns, so that both see the same machine. Also times the traps.
 *
 * Usage: `npm run bench -- calls`. Build the shop's images first (`npx tsx test/examples/build.ts shop`).
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import Table from 'cli-table3';
import { composeFile, defineService, httpClient } from '../api/index.ts';
import { type Calls, callFaults } from '../harness/core/faults/cluster.ts';
import { createRecorder, type Recorder } from '../harness/core/history/history.ts';
import { formatCount } from '../harness/core/measure/format.ts';
import { type HistoryHeader, missingCallsNote } from '../harness/core/model/types.ts';
import { createHistoryFile } from '../harness/histories/history-file.ts';
import { connectEngine, runLabel } from '../harness/worlds/docker/engine/engine.ts';
import { createDockerWorld, type DockerWorld } from '../harness/worlds/docker/world.ts';

const clients = 8;
/** A turn ends at either limit. All turns together stay below the limit of calls in a history. */
const turnLimits = { orders: 400, milliseconds: 1000 };
const turns = 20;
const maxCost = 0.2;

interface Shop {
  readonly world: DockerWorld;
  readonly recorder: Recorder;
  orders: number;
  /** Without the warm-up. */
  readonly measured: { orders: number; milliseconds: number; cpuMs: number };
}

const agent = new Agent({ keepAlive: true });

async function startShop(recordCalls: boolean, folder: string): Promise<Shop> {
  const target = defineService({
    name: 'shop',
    ...composeFile(new URL('../examples/shop/compose.yaml', import.meta.url)),
    clients: { set: httpClient({ add: async () => {}, read: async () => [] }) },
    recordCalls,
  });
  const roles = target.roles(target.defaultNodes);
  const header = { nodes: Object.keys(roles), schedule: [] } as unknown as HistoryHeader;
  const recorder = createRecorder(header, createHistoryFile(join(folder, `${recordCalls}.jsonl`)).sink);
  const world = await createDockerWorld({ target, variant: {}, roles, seed: 1, recorder, messages: false });
  return { world, recorder, orders: 0, measured: { orders: 0, milliseconds: 0, cpuMs: 0 } };
}

/** Resolves to the status, or to 0 if there was no response. */
function order(shop: Shop, client: number): Promise<number> {
  const number = shop.orders++;
  const node = `api-${1 + (client % 2)}`;
  const url = `http://${shop.world.connection(client, node).address(node)}/orders`;
  const headers = { 'content-type': 'application/json', 'idempotency-key': `o${number}` };
  return new Promise((resolve) => {
    request(url, { agent, method: 'POST', headers }, (response) =>
      response.resume().on('end', () => resolve(response.statusCode ?? 0)),
    )
      .on('error', () => resolve(0))
      .end(JSON.stringify({ customer: `c${number % 10}`, sku: `sku${number % 5000}` }));
  });
}

/** Returns the milliseconds until the orders are placed and their calls are in the history. */
async function takeTurn(shop: Shop): Promise<number> {
  const [began, last] = [performance.now(), shop.orders + turnLimits.orders];
  const work = async (client: number): Promise<void> => {
    while (shop.orders < last && performance.now() - began < turnLimits.milliseconds) {
      const status = await order(shop, client);
      if (status < 200 || status > 299) throw new Error(`an order failed with status ${status}`);
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, client) => work(client)));
  await shop.world.cluster.calls?.flush();
  const took = performance.now() - began;
  // Lets the worker finish, so that it does not slow the other shop down.
  await sleep(300);
  return took;
}

/** The CPU time so far of the shop's containers, including the fault agent. Unlike throughput, it holds on a busy machine. */
async function containerCpuMs({ world }: Shop): Promise<number> {
  const engine = connectEngine();
  const containers = await engine.listContainers({ filters: { label: [`${runLabel}=${world.runId}`] } });
  const stats = await Promise.all(
    containers.map(({ Id }) => engine.getContainer(Id).stats({ stream: false, 'one-shot': true })),
  );
  return stats.reduce((sum, { cpu_stats }) => sum + cpu_stats.cpu_usage.total_usage / 1e6, 0);
}

async function timeTraps(shop: Shop, calls: Calls): Promise<string> {
  const table = new Table({ head: ['trap at COMMIT', 'arm ms', 'order and inject ms', 'heal ms', 'evidence'] });
  for (const fault of callFaults) {
    const times = [performance.now()];
    const trap = await calls.trap({ from: 'api', to: 'db', label: 'COMMIT', occurrence: 1, fault });
    times.push(performance.now());
    const placed = order(shop, 0);
    const { evidence, heal } = await trap.sprung;
    times.push(performance.now());
    await Promise.all([heal(), trap.disarm(), placed]);
    times.push(performance.now());
    const spans = times.slice(1).map((time, index) => Math.round(time - (times[index] ?? 0)));
    table.push([fault, ...spans, evidence.took ? 'took effect' : evidence.how]);
  }
  return table.toString();
}

async function compare(plain: Shop, recorded: Shop): Promise<void> {
  for (let turn = -2; turn < turns; turn++) {
    for (const shop of turn % 2 === 0 ? [plain, recorded] : [recorded, plain]) {
      if (turn === 0) shop.measured.cpuMs -= await containerCpuMs(shop);
      const [before, cpuBefore] = [shop.orders, process.cpuUsage()];
      const took = await takeTurn(shop);
      console.error(
        `turn ${turn + 3} of ${turns + 2}, ${shop === plain ? 'without' : 'with'} recording: ${shop.orders - before} orders in ${took.toFixed(0)} ms`,
      );
      // The first turns warm up.
      if (turn < 0) continue;
      shop.measured.orders += shop.orders - before;
      shop.measured.milliseconds += took;
      const { user, system } = process.cpuUsage(cpuBefore);
      shop.measured.cpuMs += (user + system) / 1000 + (turn === turns - 1 ? await containerCpuMs(shop) : 0);
    }
  }
  const { calls = [], events } = recorded.recorder.soFar();
  const missing = events.find(({ name }) => name === missingCallsNote);
  const commits = calls.filter(({ from, label }) => from.startsWith('api') && label === 'COMMIT').length;
  if (missing !== undefined) throw new Error(String(missing.data));
  if (commits !== recorded.orders) throw new Error(`${commits} commits were recorded for ${recorded.orders} orders`);
  const rate = ({ measured }: Shop): number => (measured.orders * 1000) / measured.milliseconds;
  const summary = (shop: Shop): string =>
    `${rate(shop).toFixed(0)} orders/s, ${(shop.measured.cpuMs / shop.measured.orders).toFixed(2)} ms of CPU each`;
  const cost = 1 - rate(recorded) / rate(plain);
  console.log(`Without recording: ${summary(plain)}`);
  console.log(`With recording:    ${summary(recorded)} (${formatCount(calls.length)} calls)`);
  console.log(`Cost: ${(cost * 100).toFixed(1)}% (goal: under ${maxCost * 100}%)\n`);
  console.log(await timeTraps(recorded, recorded.world.cluster.calls as Calls));
}

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
const shops: Shop[] = [];
try {
  for (const recordCalls of [false, true]) shops.push(await startShop(recordCalls, folder));
  await compare(...(shops as [Shop, Shop]));
} finally {
  agent.destroy();
  await Promise.all(shops.map(({ world }) => world.close()));
  rmSync(folder, { recursive: true });
}
