/**
 * The fault agent: the one privileged container of a run. It hits the nodes' processes, packets, clocks and disks on
 * the controller's word, proves each time that it did, and holds a lease on every fault.
 *
 * It also acts unasked: when the controller falls silent (its heartbeat stops, or its end of our stdin
 * closes), the agent heals everything, removes all that bears the run's label, and then itself.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { surveyAbilities } from './agent/abilities.ts';
import { callOver } from './agent/engine-call.ts';
import { createFaults } from './agent/faults.ts';
import { openJournal } from './agent/journal.ts';
import { createLane } from './agent/lane.ts';
import { type AgentReply, type AgentRequest, mostSilentMs } from './agent/protocol.ts';
import { removeRun } from './agent/removal.ts';
import { reason } from './agent/tool-errors.ts';

/** How long the engine may still be at work for a controller that is dead. */
const latecomersMs = 1_500;

const run = process.env.PITCHPOLE_RUN ?? '';
const label = process.env.PITCHPOLE_LABEL ?? '';
const self = process.env.HOSTNAME ?? '';
if (run === '' || !label.endsWith(`=${run}`)) throw new Error('the agent was started without the name of its run');

const call = callOver('/var/run/docker.sock');
const faults = createFaults({ run, call, journal: openJournal('/journal/leases.jsonl') });

// What shares the nodes' packet filters is done one at a time, and so is what shares their processes and disks. Only
// heartbeats wait for nobody.
const packets = createLane();
const machines = createLane();
let heard = performance.now();
let looked = performance.now();
let ending = false;

if (process.env.PITCHPOLE_ORPHANED === '1') void abandon('the controller of this run is gone');
else {
  createInterface({ input: process.stdin })
    .on('line', (line) => {
      heard = performance.now();
      const { id, ...request } = JSON.parse(line) as AgentRequest & { id: number };
      if (request.do === 'beat') return;
      const work = (): Promise<void> => answer(id, request);
      const urgent = request.do !== 'inject';
      const lane = faults.laneOf(request);
      if (lane === 'both') void packets.add(() => machines.add(work, urgent), urgent);
      else void (lane === 'packets' ? packets : machines).add(work, urgent);
    })
    .on('close', () => void abandon('the controller closed its end'));
  setInterval(watch, 500);
}

function watch(): void {
  const now = performance.now();
  // When we ourselves were stopped (a suspended machine), the silence proves nothing: give the controller time again.
  if (now - looked > 2_000) heard = now;
  looked = now;
  if (now - heard > mostSilentMs) void abandon(`no heartbeat for ${mostSilentMs / 1000} s`);
}

async function answer(id: number, request: AgentRequest): Promise<void> {
  if (ending) return;
  try {
    say({ id, ...(await perform(request)) });
  } catch (error) {
    say({ id, error: reason(error) });
  }
  if (request.do === 'finish') process.exit(0);
}

async function perform(request: AgentRequest): Promise<Omit<AgentReply, 'id'>> {
  switch (request.do) {
    case 'beat':
      return {};
    case 'examine':
      return { abilities: await surveyAbilities() };
    case 'adopt':
      await faults.adopt(request.nodes);
      return {};
    case 'inject':
      return { evidence: await faults.inject(request.lease, request.fault) };
    case 'heal':
      return { evidence: await faults.heal(request.lease) };
    case 'kill':
      return { evidence: await faults.kill(request.node) };
    case 'wipe':
      return { evidence: await faults.wipe(request.node, request.folder) };
    case 'corrupt':
      return { evidence: await faults.corrupt(request.node, request.folder, request.corruption) };
    case 'reset':
      return { evidence: await faults.reset(request.nodes) };
    case 'connections':
      return { connections: await faults.connections(request.node, request.port) };
    case 'listeners':
      return { listeners: await faults.listeners(request.node) };
    case 'disk':
      return { device: await faults.disk(request.node, request.megabytes, request.files) };
    case 'power-cut':
      return { evidence: await faults.powerCut(request.node, request.folder) };
    case 'await-write':
      return { evidence: await faults.awaitWrite(request.node, request.folder) };
    case 'tear-write':
      return { evidence: await faults.tearWrite(request.node, request.folder) };
    case 'torn-write':
      return { evidence: await faults.tornWrite(request.node, request.folder) };
    case 'restarted':
      await faults.restarted(request.node);
      return {};
    case 'power-restored':
      return { evidence: await faults.powerRestored(request.node, request.folder) };
    case 'finish':
      ending = true;
      return { removed: await healAndRemove() };
  }
}

async function healAndRemove(): Promise<number> {
  await faults.healAll();
  const removed = await removeRun(call, label, { spare: self });
  await faults.removeDisks();
  return removed;
}

/** Nobody will ask us any more: put everything right and go. */
async function abandon(reason: string): Promise<void> {
  if (ending) return;
  ending = true;
  process.stderr.write(`${reason}: healing and removing run ${run}\n`);
  try {
    await healAndRemove();
    // What the controller had asked the engine for just before it died may come up only now.
    await sleep(latecomersMs);
    await healAndRemove();
  } catch (error) {
    process.stderr.write(`${String(error)}\n`);
    process.exit(1); // What is left bears the label; the next sweep takes it.
  }
  // The engine kills us while it carries this out, so there is no answer to wait for.
  await call('DELETE', `/containers/${self}?force=1&v=1`).catch(() => {});
}

function say(reply: AgentReply): void {
  process.stdout.write(`${JSON.stringify(reply)}\n`);
}
