/**
 * Reports the calls between a run's containers to the controller, and sets traps on them.
 *
 * A trap's queue is in the callee's network namespace, so it covers every replica of the caller and outlives the kill
 * of one. The rules disappear with that namespace, and do nothing without the daemon, so they need no lease.
 */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { Call, Evidence, NodeId } from '#harness/core/model/types';
import { containersByAddress } from '../../nodes/addresses.ts';
import type { AgentContext } from '../context.ts';
import { createLane } from '../lane.ts';
import { probePort } from '../network/probe.ts';
import { unlessGone } from '../processes.ts';
import type { AgentEvent, AgentReply, TrapRequest } from '../protocol.ts';
import { createFlows } from './flows.ts';
import { addressOf, type Endpoint, parseSegment, resetPacket } from './packets.ts';
import { startTap, type Tap, trapQueue } from './tap.ts';
import { createTraps, type Hit } from './traps.ts';

export interface Capture {
  /** Reports the calls that have ended. Those that ended before the first flush belong to the start-up and are not reported. */
  flush(): Promise<NonNullable<AgentReply['flushed']>>;
  arm(trap: number, request: TrapRequest): Promise<void>;
  disarm(trap: number): Promise<number>;
  /** @param isReset Discard what the trap holds, and reset the connection at both ends. */
  release(trap: number, isReset: boolean): Promise<Evidence>;
  /** Sets the node's traps again in its new namespace. */
  restarted(node: NodeId): Promise<void>;
}

/** The agent's parent is the engine's shim, which is in the namespace of the bridges even if the engine is rootless. */
export const enginePid = (): number => process.ppid;

export async function startCapture(
  { pidOf }: Pick<AgentContext, 'pidOf'>,
  { bridge, addresses }: { readonly bridge: string; readonly addresses: Readonly<Record<NodeId, string>> },
  emit: (event: AgentEvent) => void,
): Promise<Capture> {
  const nodes = Object.keys(addresses);
  let ended: Call[] = [];
  let isReporting = false;
  const traps = createTraps(
    { accept: (packet) => tap.accept(packet), drop: (packet) => tap.drop(packet) },
    (trap, { flow, exchange }) => emit({ sprung: { trap, call: flows.callOf(flow, exchange) } }),
  );
  const flows = createFlows(
    new Map([...containersByAddress(addresses)].map(([address, node]) => [addressOf(address), node])),
    {
      onMessage: traps.onMessage,
      onCall: (call) => void (isReporting && ended.push(call)),
    },
  );
  const report = (): void => {
    if (ended.length > 0) emit({ calls: ended });
    ended = [];
  };
  const tap: Tap = await startTap(enginePid(), bridge, {
    onPacket(packet, at, queued) {
      const segment = parseSegment(packet);
      const found = segment && flows.add(segment, at);
      if (queued === undefined) return;
      // A callee's own calls pass through its queue too.
      if (segment === undefined || found === undefined || found.flow.to !== nodes[queued.slot]) tap.accept(queued);
      else traps.onQueued(queued, segment, found.flow, found.side);
    },
    onIdle: report,
    onExit: (reason) => emit({ captureEnded: reason }),
  });

  /** By callee: the process in whose namespace the queue is open. */
  const attached = new Map<NodeId, number>();
  const lane = createLane();
  const attach = async (node: NodeId): Promise<void> => {
    const pid = await pidOf(node);
    if (pid === undefined || attached.get(node) === pid) return;
    attached.delete(node);
    await unlessGone(pid, async () => {
      await tap.attach(nodes.indexOf(node), pid);
      const input = queueRules(Object.values(addresses).filter((address) => address !== addresses[node]));
      await execa('nsenter', ['-t', String(pid), '-n', 'iptables-restore', '-w', '--noflush'], { input });
      attached.set(node, pid);
    });
  };
  const updateQueues = (): Promise<unknown> =>
    Promise.all([...attached.keys()].map((node) => tap.intercept(nodes.indexOf(node), traps.isWatching(node))));
  const inOrder = async (work: () => Promise<unknown>): Promise<void> => {
    await lane.add(() => work().then(updateQueues));
  };

  return {
    async flush() {
      const missedPackets = await tap.sync();
      report();
      isReporting = true;
      return { unanswered: flows.unanswered(), missedPackets };
    },
    arm: (trap, request) =>
      inOrder(async () => {
        await Promise.all(request.callees.map(attach));
        await tap.sync();
        traps.arm(trap, request);
      }),
    async disarm(trap) {
      const matches = traps.disarm(trap);
      await updateQueues();
      return matches;
    },
    async release(trap, isReset) {
      const hit = traps.hitOf(trap);
      if (hit === undefined) return { took: false, how: 'the trap holds nothing' };
      try {
        if (!isReset) return { took: true, how: 'its packets were released' };
        flows.close(hit.flow);
        return await reset(tap, nodes.indexOf(hit.flow.to), hit, pidOf);
      } finally {
        traps.release(trap, isReset ? 'drop' : 'accept');
        await updateQueues();
      }
    },
    async restarted(node) {
      if (traps.isWatching(node)) await inOrder(() => attach(node));
    },
  };
}

/** In the mangle table, so that the rules of network faults still apply to the packets that are accepted here. */
function queueRules(peers: readonly string[]): string {
  const queue = `-p tcp ! --dport ${probePort} ! --sport ${probePort} -j NFQUEUE --queue-num ${trapQueue} --queue-bypass`;
  const rules = peers.flatMap((peer) => [`-A INPUT -s ${peer} ${queue}`, `-A OUTPUT -d ${peer} ${queue}`]);
  return ['*mangle', ...rules, 'COMMIT', ''].join('\n');
}

/** Resets both ends, and verifies that the receiver of the withheld message has lost its socket. */
async function reset(
  tap: Tap,
  slot: number,
  { flow, side, sequence }: Hit,
  pidOf: AgentContext['pidOf'],
): Promise<Evidence> {
  const { caller, callee } = flow;
  const expected = (direction: Hit['side']): number => (direction === side ? sequence : (flow[direction].next ?? 0));
  const receiver = side === 'request' ? flow.to : flow.from;
  const pid = await pidOf(receiver);
  const deadline = performance.now() + 1000;
  do {
    await tap.send(slot, resetPacket(caller, callee, expected('request')));
    // This fails during a partition, which the check below reports.
    await tap.send(slot, resetPacket(callee, caller, expected('reply'))).catch(() => {});
    await sleep(2);
    const [local, remote] = side === 'request' ? [callee, caller] : [caller, callee];
    if (pid === undefined || !hasSocket(pid, local, remote))
      return { took: true, how: `${receiver}'s connection was reset` };
    await sleep(20);
  } while (performance.now() < deadline);
  return { took: false, how: `${receiver}'s connection survived the reset` };
}

/** Whether the connection is established in the namespace of `pid`. A dual-stack socket is listed under IPv6. */
function hasSocket(pid: number, local: Endpoint, remote: Endpoint): boolean {
  const hex = ({ address, port }: Endpoint): string => {
    const bytes = Buffer.alloc(6);
    bytes.writeUInt32LE(address);
    bytes.writeUInt16BE(port, 4);
    return `${bytes.toString('hex', 0, 4)}:${bytes.toString('hex', 4)}`;
  };
  const entry = new RegExp(`${hex(local)} \\w*${hex(remote)} 01 `, 'i');
  return ['tcp', 'tcp6'].some((table) => {
    try {
      return entry.test(readFileSync(`/proc/${pid}/net/${table}`, 'latin1'));
    } catch {
      // The process has exited, or the kernel has no IPv6.
      return false;
    }
  });
}

/** Tries the capture and a queue in a throwaway namespace. */
export async function probeCapture(): Promise<void> {
  const holder = execa('unshare', ['-n', 'sh', '-c', 'echo; exec sleep 30'], { reject: false });
  try {
    await Promise.race([new Promise((resolve) => holder.stdout.once('data', resolve)), holder]);
    const pid = holder.pid as number;
    await execa('nsenter', ['-t', String(enginePid()), '-n', 'true']);
    const tap = await startTap(pid, 'lo', { onPacket() {}, onIdle() {}, onExit() {} });
    await tap.attach(0, pid).finally(tap.stop);
    await execa('nsenter', ['-t', String(pid), '-n', 'iptables-restore', '-w'], { input: queueRules(['192.0.2.1']) });
  } finally {
    holder.kill('SIGKILL');
  }
}
