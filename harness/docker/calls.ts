/** Records the calls between a run's containers in its history, and sets traps on them. The fault agent does the capturing. */
import type { ActiveFault, CallPoint, Calls, Cluster } from '../core/faults/cluster.ts';
import { membersNamed } from '../core/faults/topology.ts';
import type { Recorder } from '../core/history/history.ts';
import { formatCount } from '../core/measure/format.ts';
import { type Call, type Evidence, missingCallsNote, type NodeId } from '../core/model/types.ts';
import { errorMessage, HarnessError } from '../core/util/errors.ts';
import type { AgentLink } from './agent-link.ts';
import { join } from './faults/injector.ts';
import type { ContainerNode } from './nodes/container-node.ts';
import type { RunClock } from './run-clock.ts';

/** Later calls are not stored. Watching and trapping them still works. */
const limits = { calls: 100_000, characters: 30_000_000 };

type ClusterParts = Pick<Cluster, 'roles' | 'helpers' | 'inject'>;

export interface CallRecording {
  /** Starts the capture. Call it before any container starts, so that every connection is seen from its beginning. */
  start(agent: AgentLink, addresses: Readonly<Record<NodeId, string>>): Promise<void>;
  /** Call it just before the run's clock begins. */
  begin(containers: readonly ContainerNode[]): Promise<void>;
  /** Undefined if this host cannot capture packets. */
  callsOf(cluster: ClusterParts): Calls | undefined;
  /** Records the unanswered calls. Nothing is recorded afterwards. */
  finish(): Promise<void>;
}

export interface RecordingOptions {
  readonly run: string;
  readonly recorder: Pick<Recorder, 'call' | 'event' | 'header'>;
  readonly clock: Pick<RunClock, 'now' | 'sinceBegin' | 'act'>;
  /** Hides the credentials that clients have sent, which a service may pass on. */
  mask(text: string): string;
  readonly progress?: ((text: string) => void) | undefined;
}

export function createCallRecording({ run, recorder, clock, mask, progress }: RecordingOptions): CallRecording {
  let agent: AgentLink | undefined;
  let isRecording = true;
  let redact = mask;
  /** Converts the agent's monotonic clock to ours. They differ if the engine runs in a virtual machine. */
  let clockOffset = 0;
  let missedAtBegin = 0;
  const stored = { calls: 0, characters: 0 };
  const listeners = new Set<(call: Call) => void>();
  const springs = new Map<number, (call: Call) => void>();

  const note = (text: string): void => {
    if (!isRecording) return;
    progress?.(text);
    recorder.event({
      at: clock.now(),
      node: recorder.header.nodes[0] ?? '',
      kind: 'note',
      name: missingCallsNote,
      data: text,
    });
  };
  const stop = (text: string): void => {
    note(text);
    isRecording = false;
  };
  const timeOf = (at: number) => clock.sinceBegin(BigInt(Math.round(at + clockOffset)));
  const adopt = (call: Call): Call => ({
    ...call,
    request: redact(call.request),
    sentAt: timeOf(call.sentAt),
    ...(call.reply === undefined ? {} : { reply: redact(call.reply) }),
    ...(call.answeredAt === undefined ? {} : { answeredAt: timeOf(call.answeredAt) }),
  });
  const store = (call: Call): void => {
    if (!isRecording) return;
    recorder.call(call);
    stored.characters += call.request.length + (call.reply?.length ?? 0);
    if (++stored.calls < limits.calls && stored.characters < limits.characters) return;
    const limit = `${formatCount(limits.calls)} calls or ${limits.characters / 1e6} MB of their text`;
    stop(`Later calls were not recorded: a history holds at most ${limit}.`);
  };
  const flush = async () => {
    const { flushed } = (await agent?.ask({ do: 'flush-calls' })) ?? {};
    if (flushed === undefined) throw new Error('calls are not being captured');
    return flushed;
  };
  const giveUp = (error: unknown): void => {
    agent = undefined;
    stop(
      `Calls were not recorded: ${errorMessage(error)}. Run \`pitchpole doctor\` to see what this machine supports.`,
    );
  };

  return {
    async start(link, addresses) {
      agent = link;
      await link.ask({ do: 'capture', bridge: `pp-${run}`, addresses }).catch(giveUp);
      link.onEvent(({ calls = [], sprung, captureEnded }) => {
        for (const call of isRecording || listeners.size > 0 ? calls.map(adopt) : []) {
          store(call);
          for (const listener of listeners) listener(call);
        }
        if (sprung !== undefined) springs.get(sprung.trap)?.(adopt(sprung.call));
        if (captureEnded !== undefined) stop(`Later calls were not recorded: ${captureEnded}.`);
      });
    },
    async begin(containers) {
      if (agent === undefined) return;
      redact = (text) => mask(containers.reduce((result, node) => node.redact(result), text));
      const before = Number(process.hrtime.bigint());
      await flush().then(({ now, missedPackets }) => {
        const after = Number(process.hrtime.bigint());
        if (now < before || now > after) clockOffset = (before + after) / 2 - now;
        missedAtBegin = missedPackets;
      }, giveUp);
    },
    callsOf: (cluster) =>
      agent && {
        watch(listener) {
          listeners.add(listener);
          return () => void listeners.delete(listener);
        },
        flush: async () => (await flush().finally(clock.act)).unanswered.map(adopt),
        trap: trapsOn(agent, cluster, springs),
      },
    async finish() {
      if (!isRecording) return;
      await flush().then(({ unanswered, missedPackets }) => {
        for (const call of unanswered) store(adopt(call));
        const missed = missedPackets - missedAtBegin;
        if (missed > 0)
          note(`Some calls were not recorded: the capture fell behind and missed ${formatCount(missed)} packets.`);
      }, giveUp);
      isRecording = false;
    },
  };
}

function trapsOn(agent: AgentLink, cluster: ClusterParts, springs: Map<number, (call: Call) => void>): Calls['trap'] {
  let count = 0;
  return async (point) => {
    const { callers, callees } = resolve(point, cluster);
    const trap = ++count;
    let isSprung = false;
    const sprung = new Promise<ActiveFault & { readonly call: Call }>((done) => {
      springs.set(trap, (call) => {
        isSprung = true;
        done(injectAt(call, point, cluster, (isReset) => agent.prove({ do: 'release-call', trap, isReset })));
      });
    });
    await agent.ask({ do: 'trap-call', trap, point, callers, callees });
    let disarmed: Promise<{ matches: number; isSprung: boolean }> | undefined;
    return {
      sprung,
      disarm() {
        // The agent's messages arrive in order, so a trap that has sprung is known by then.
        disarmed ??= agent.ask({ do: 'disarm-call', trap }).then(({ matches = 0 }) => {
          springs.delete(trap);
          return { matches, isSprung };
        });
        return disarmed;
      },
    };
  };
}

/** @throws HarnessError if the point cannot be hit in this cluster */
function resolve({ from, to, fault, occurrence }: CallPoint, cluster: ClusterParts) {
  const refuse = (message: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message, hint });
  };
  const membersOf = (name: string): readonly NodeId[] => {
    const members = membersNamed(name, cluster);
    const all = [...Object.keys(cluster.roles), ...(cluster.helpers ?? [])];
    return members.length > 0 ? members : refuse(`There is no service \`${name}\`.`, `Use one of ${all.join(', ')}.`);
  };
  const callers = membersOf(from);
  if (fault.startsWith('kill') && callers.some((node) => !Object.hasOwn(cluster.roles, node))) {
    refuse(`\`${from}\` is a helper, so it cannot be killed.`, 'Add it to `nodes`.');
  }
  if (!Number.isInteger(occurrence) || occurrence < 1) {
    refuse(`The occurrence of a call must be a whole number from 1, not ${occurrence}.`, 'Use 1 for the first call.');
  }
  return { callers, callees: membersOf(to) };
}

/** Completes the fault while the agent withholds the call's request or reply. */
async function injectAt(
  call: Call,
  { fault }: CallPoint,
  { inject }: ClusterParts,
  release: (isReset: boolean) => Promise<Evidence>,
): Promise<ActiveFault & { readonly call: Call }> {
  const name = `${call.from} → ${call.to}: ${call.label}`;
  const withheld = (how: string): Evidence => ({ took: true, how });
  const [request, reply] = [
    withheld(`the request of \`${name}\` was withheld`),
    withheld(`the reply to \`${name}\` was withheld`),
  ];
  if (fault === 'hold') {
    let healed: Promise<Evidence> | undefined;
    const heal = (): Promise<Evidence> => {
      healed ??= release(false);
      return healed;
    };
    return { call, evidence: request, heal };
  }
  if (fault === 'lose-reply') {
    const evidence = join([reply, await release(true)]);
    return { call, evidence, heal: async () => ({ took: true, how: 'nothing to undo' }) };
  }
  const killed = await inject({ kind: 'kill', nodes: [call.from] });
  // The dead caller's kernel would still deliver the request. A reply can no longer do anything.
  const isBefore = fault === 'kill-before';
  const released = await release(isBefore);
  return {
    ...killed,
    call,
    evidence: join(isBefore ? [request, killed.evidence, released] : [reply, killed.evidence]),
  };
}
