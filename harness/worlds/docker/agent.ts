/**
 * The fault agent, the only privileged container of a run. On request it injects faults into the nodes' processes,
 * packets, clocks and disks, verifies that each took effect, and records each as a lease.
 *
 * If the controller's heartbeat stops or stdin closes, the agent heals everything, removes all resources with the run's
 * label, and then removes itself.
 */

import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { probeAbilities } from './agent/abilities.ts';
import { type Capture, probeCapture, startCapture } from './agent/calls/capture.ts';
import { socketCaller } from './agent/engine-call.ts';
import { createFaults, subjectOf } from './agent/faults.ts';
import { createFileRequests } from './agent/files/requests.ts';
import { createSparedFiles } from './agent/files/spared.ts';
import { openJournal } from './agent/journal.ts';
import { createLane } from './agent/lane.ts';
import { type Relay, startOutside } from './agent/outside.ts';
import { createProgramRequests } from './agent/programs.ts';
import {
  type AgentEvent,
  type AgentReply,
  type AgentRequest,
  agentSocket,
  type CallRequest,
  heartbeatTimeoutMs,
  type StoreRequests,
} from './agent/protocol.ts';
import { removeRun } from './agent/removal.ts';
import { launcherFiles } from './agent/store/launcher.ts';
import { probeXfs } from './agent/store/real-disk.ts';
import { openStore } from './agent/store/store.ts';
import { reason } from './agent/tool-errors.ts';
import { createCrashTraps } from './agent/tracer/crash-traps.ts';

/** How long the engine may keep processing the requests of a dead controller. */
const lateResourcesMs = 1_500;

const run = process.env.PITCHPOLE_RUN ?? '';
const label = process.env.PITCHPOLE_LABEL ?? '';
const self = process.env.HOSTNAME ?? '';
if (run === '' || !label.endsWith(`=${run}`)) throw new Error('the agent was started without a run id');

const call = socketCaller(agentSocket);
const onFiles = createFileRequests(call);
const faults = createFaults({ run, call, journal: openJournal('/journal/leases.jsonl') });
const spared = createSparedFiles(faults, call);
const crashTraps = createCrashTraps(faults, reply);
const onPrograms = createProgramRequests(call, reply);

// Requests that change packet filters run one at a time, as do requests on processes and disks, unless their subjects differ.
// Heartbeats, probes, packet counts and requests on calls and traps are not queued.
const packets = createLane();
const machines = createLane();
let lastMessageAt = performance.now();
let lastCheckAt = performance.now();
let shuttingDown = false;
let capture: Capture | undefined;
let store: StoreRequests | undefined;
let relay: Relay | undefined;

if (process.env.PITCHPOLE_ORPHANED === '1') void abandon('the controller of this run is gone');
else {
  createInterface({ input: process.stdin })
    .on('line', (line) => {
      lastMessageAt = performance.now();
      const { id, ...request } = JSON.parse(line) as AgentRequest & { id: number };
      if (request.do === 'beat') return;
      if (request.do === 'relay') return relay?.send(request);
      const work = (): Promise<void> => handle(id, request);
      const urgent = request.do !== 'inject';
      const lane = faults.laneOf(request);
      if (lane === 'none') void work();
      else if (lane === 'both') void packets.add(() => machines.add(work, urgent), urgent);
      else void (lane === 'packets' ? packets : machines).add(work, urgent, subjectOf(request, lane));
    })
    .on('close', () => void abandon('the controller closed the connection'));
  setInterval(checkHeartbeat, 500);
}

function checkHeartbeat(): void {
  const now = performance.now();
  // If the agent itself was stalled (a suspended host), the silence means nothing, so restart the timeout.
  if (now - lastCheckAt > 2_000) lastMessageAt = now;
  lastCheckAt = now;
  if (now - lastMessageAt > heartbeatTimeoutMs) void abandon(`no heartbeat for ${heartbeatTimeoutMs / 1000} s`);
}

/** The other requests get no reply. */
type Answered = Exclude<AgentRequest, { do: 'beat' | 'relay' }>;

async function handle(id: number, request: Answered): Promise<void> {
  if (shuttingDown) return;
  try {
    reply({ id, ...(await perform(request)) });
  } catch (error) {
    reply({ id, error: reason(error) });
  }
  if (request.do === 'finish') process.exit(0);
}

async function perform(request: Answered): Promise<Omit<AgentReply, 'id'>> {
  switch (request.do) {
    case 'outside':
      relay = await startOutside(request, reply);
      return {};
    case 'listen':
      if (relay === undefined) throw new Error("this engine does not let the fault agent join the run's network");
      await relay.listen(request);
      return {};
    case 'time':
      return { now: Number(process.hrtime.bigint()) };
    case 'examine':
      return { abilities: await probeAbilities() };
    case 'examine-calls':
      await probeCapture();
      return {};
    case 'capture':
    case 'flush-calls':
    case 'trap-call':
    case 'disarm-call':
    case 'release-call':
      return onCalls(request);
    case 'trap-file':
      await crashTraps.arm(request);
      return {};
    case 'hold-files':
      crashTraps.holdAll(request.trap);
      return {};
    case 'report-sites':
      return { sites: crashTraps.report(request.trap) };
    case 'starting':
      await crashTraps.starting(request.node);
      return {};
    case 'disarm-file':
      await crashTraps.disarm(request.trap);
      return {};
    case 'examine-xfs':
      await probeXfs();
      return {};
    case 'launcher-files':
      return { files: await launcherFiles() };
    case 'open-store':
      store = await openStore(await faults.pidOf(request.node), request.folder);
      return {};
    case 'store':
      if (store === undefined) throw new Error('no store is open');
      return { result: await Reflect.apply(store[request.method], store, request.values) };
    case 'adopt':
      await faults.adopt(request.nodes);
      return {};
    case 'watch':
      await faults.watch(request.helpers);
      return {};
    case 'release-packets':
      await faults.releasePackets(request.from, request.to, request.span);
      return {};
    case 'links':
      return { links: await faults.links() };
    case 'inject':
      return { evidence: await faults.inject(request.lease, request.fault) };
    case 'heal':
      return { evidence: await faults.heal(request.lease) };
    case 'probe':
      return { evidence: await faults.probe(request.fault, request.isHealed) };
    case 'kill':
      return { evidence: await faults.kill(request.node) };
    case 'processes':
      return { processes: await faults.listProcesses(request.node) };
    case 'kill-process':
      return { evidence: await faults.killProcess(request.node, request.process) };
    case 'wipe':
      return { evidence: await faults.wipe(request.node, request.folder) };
    case 'corrupt':
      return { evidence: await faults.corrupt(request.node, request.folder, request.corruption) };
    case 'reset':
      return { evidence: await faults.reset(request.nodes, request.peers) };
    case 'connections':
      return { connections: await faults.connections(request.node, request.port) };
    case 'listeners':
      return { listeners: await faults.listeners(request.container) };
    case 'examine-container':
      return { inside: await faults.examineContainer(request.container) };
    case 'disk':
      return { device: await faults.disk(request.node, request.megabytes, request.files) };
    case 'power-cut':
      return { evidence: await faults.powerCut(request.node, request.folder) };
    case 'await-release':
      return { evidence: await faults.awaitRelease(request.node) };
    case 'sync-disk':
      await faults.syncDisk(request.node, request.folder);
      return {};
    case 'await-write':
      return { evidence: await faults.awaitWrite(request.node, request.folder) };
    case 'tear-write':
      return { evidence: await faults.tearWrite(request.node, request.folder) };
    case 'torn-write':
      return { evidence: await faults.tornWrite(request.node, request.folder) };
    case 'restarted':
      await crashTraps.restarted(request.node);
      await Promise.all([capture?.restarted(request.node), faults.restarted(request.node)]);
      return {};
    case 'power-restored':
      return { evidence: await faults.powerRestored(request.node, request.folder) };
    case 'note-starts':
    case 'spare-files':
    case 'used-files':
      return spared(request);
    case 'scan-files':
    case 'files-in-use':
    case 'write-files':
      return onFiles(request);
    case 'follow-assertions':
    case 'read-assertions':
    case 'confine':
    case 'boundary':
      return onPrograms(request);
    case 'finish':
      shuttingDown = true;
      return { removed: await healAndRemove() };
  }
}

async function onCalls(request: CallRequest): Promise<Omit<AgentReply, 'id'>> {
  switch (request.do) {
    case 'capture':
      capture = await startCapture(faults, request, reply);
      return {};
    case 'flush-calls':
      return { flushed: await captured().flush() };
    case 'trap-call':
      await captured().arm(request.trap, request);
      return {};
    case 'disarm-call':
      return { matches: await captured().disarm(request.trap) };
    case 'release-call':
      return { evidence: await captured().release(request.trap, request.isReset) };
  }
}

function captured(): Capture {
  if (capture === undefined) throw new Error('calls are not being captured');
  return capture;
}

async function healAndRemove(): Promise<number> {
  await faults.healAll();
  const removed = await removeRun(call, label, { spare: self });
  await faults.removeDisks();
  return removed;
}

/** Cleans up and exits after the controller has gone. */
async function abandon(reason: string): Promise<void> {
  if (shuttingDown) return;
  shuttingDown = true;
  process.stderr.write(`${reason}: healing and removing run ${run}\n`);
  try {
    await healAndRemove();
    // Resources that the controller requested just before it died may appear only now.
    await sleep(lateResourcesMs);
    await healAndRemove();
  } catch (error) {
    process.stderr.write(`${String(error)}\n`);
    process.exit(1); // The remaining resources are labelled, so the next sweep removes them.
  }
  // The engine kills this process while it handles the call, so no response arrives.
  await call('DELETE', `/containers/${self}?force=1&v=1`).catch(() => {});
}

// The controller may be gone, and the cleanup must still finish.
process.stdout.on('error', () => {});

function reply(message: AgentReply | AgentEvent): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}
