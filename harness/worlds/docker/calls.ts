/** Records the calls between a run's containers in its history, and sets traps on them. The fault agent does the capturing. */
import type { ActiveFault, Calls } from '../../core/faults/cluster.ts';
import type { Recorder } from '../../core/history/history.ts';
import { formatCount } from '../../core/measure/format.ts';
import type { Call, NodeId } from '../../core/model/types.ts';
import { errorMessage } from '../../core/util/errors.ts';
import { type ClusterParts, endsOf, injectAt } from '../common/call-faults.ts';
import { createCallLog } from '../common/call-log.ts';
import type { AgentLink } from './agent-link.ts';
import type { RunClock } from './run-clock.ts';

export interface CallRecording {
  /** Starts the capture. Call it before any container starts, so that every connection is seen from its beginning. */
  start(agent: AgentLink, addresses: Readonly<Record<NodeId, string>>): Promise<void>;
  /** Call it just before the run's clock begins. */
  begin(): Promise<void>;
  /** Undefined if this host cannot capture packets. */
  callsOf(cluster: ClusterParts): Calls | undefined;
  /** Records the unanswered calls. Nothing is recorded afterwards. */
  finish(): Promise<void>;
}

export interface RecordingOptions {
  readonly run: string;
  readonly recorder: Pick<Recorder, 'call' | 'event' | 'header'>;
  readonly clock: Pick<RunClock, 'now' | 'fromEngine' | 'act'>;
  /** Masks the run's secrets. */
  mask(text: string): string;
  readonly progress?: ((text: string) => void) | undefined;
}

export function createCallRecording({ run, recorder, clock, mask, progress }: RecordingOptions): CallRecording {
  let agent: AgentLink | undefined;
  const log = createCallLog(recorder, clock.now, progress);
  let missedAtBegin = 0;
  const springs = new Map<number, (call: Call) => void>();

  const timeOf = (at: number) => clock.fromEngine(BigInt(Math.round(at)));
  const adopt = (call: Call): Call => ({
    ...call,
    request: mask(call.request),
    sentAt: timeOf(call.sentAt),
    ...(call.reply === undefined ? {} : { reply: mask(call.reply) }),
    ...(call.answeredAt === undefined ? {} : { answeredAt: timeOf(call.answeredAt) }),
  });
  const flush = async () => {
    const { flushed } = (await agent?.ask({ do: 'flush-calls' })) ?? {};
    if (flushed === undefined) throw new Error('calls are not being captured');
    return flushed;
  };
  const giveUp = (error: unknown): void => {
    agent = undefined;
    log.stop(
      `Calls were not recorded: ${errorMessage(error)}. Run \`pitchpole doctor\` to see what this machine supports.`,
    );
  };

  return {
    async start(link, addresses) {
      agent = link;
      await link.ask({ do: 'capture', bridge: `pp-${run}`, addresses }).catch(giveUp);
      link.onEvent(({ calls = [], sprung, captureEnded }) => {
        if (log.isNeeded()) for (const call of calls) log.add(adopt(call));
        if (sprung !== undefined) springs.get(sprung.trap)?.(adopt(sprung.call));
        if (captureEnded !== undefined) log.stop(`Later calls were not recorded: ${captureEnded}.`);
      });
    },
    async begin() {
      if (agent === undefined) return;
      await flush().then(({ missedPackets }) => {
        missedAtBegin = missedPackets;
      }, giveUp);
    },
    callsOf: (cluster) =>
      agent && {
        watch: log.watch,
        flush: async () => (await flush().finally(clock.act)).unanswered.map(adopt),
        trap: trapsOn(agent, cluster, springs),
      },
    async finish() {
      if (!log.isRecording()) return;
      await flush().then(({ unanswered, missedPackets }) => {
        for (const call of unanswered) log.store(adopt(call));
        const missed = missedPackets - missedAtBegin;
        if (missed > 0)
          log.note(`Some calls were not recorded: the capture fell behind and missed ${formatCount(missed)} packets.`);
      }, giveUp);
      log.stop();
    },
  };
}

function trapsOn(agent: AgentLink, cluster: ClusterParts, springs: Map<number, (call: Call) => void>): Calls['trap'] {
  let count = 0;
  return async (point) => {
    const { callers, callees } = endsOf(point, cluster);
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
