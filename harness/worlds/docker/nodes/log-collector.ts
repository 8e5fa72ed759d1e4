/** Collects the output of a run's containers. Notes and crashes go into the history, and all output into log files and the trace. */

import type { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { clientProgramId } from '#harness/core/client-program/model';
import { stubsName } from '#harness/core/exemptions/fatal-exits';
import { type ActivitySource, type NodeActivity, subscribe } from '#harness/core/faults/activity';
import type { Connection } from '#harness/core/model/target';
import { isSystem } from '#harness/core/model/target-kinds';
import type { Json, NodeId } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { createSecrets } from '#harness/core/secrets/secrets';
import { traceName } from '#harness/core/trace/trace';
import type { HarnessError } from '#harness/core/util/errors';
import { exitEventOf } from '../../common/exit-event.ts';
import { helperExitError, mayExitWith } from '../../common/helpers.ts';
import { createHeldLog, createNodeLog } from '../../common/node-log.ts';
import { createTraceRecorder } from '../../common/trace-recorder.ts';
import { ports } from '../entry/settings.ts';
import type { NodeReport } from '../entry.ts';
import type { Malfunctions } from '../faults/malfunctions.ts';
import type { Preparation } from '../images/preparation.ts';
import type { RunClock } from '../run-clock.ts';
import { type ContainerNode, lostContainerCode, type NodeListener } from './container-node.ts';
import { readStamped, withEngineTimes } from './engine-times.ts';
import { requestNode } from './http.ts';

export interface LogCollector {
  readonly listener: NodeListener;
  readonly lines: ActivitySource;
  /** An error if a helper has exited, after which the run cannot be checked. */
  failure(): HarnessError | undefined;
  /** Waits briefly until all notes that built-in nodes have written so far have been recorded. */
  flushNotes(nodes: readonly ContainerNode[], http: Agent): Promise<void>;
  /** Returns a connection whose HTTP requests go into the trace. */
  traced(connection: Connection): Connection;
  /** Masks the secrets that are known so far. */
  mask(text: string): string;
  /** Writes the trace. Call this before the containers are removed. */
  saveTrace(containers: readonly ContainerNode[]): Promise<void>;
  close(): void;
}

const flushTimeoutMs = 300;

export function createLogCollector(
  {
    target,
    recorder,
    logs: prefix,
    secrets = createSecrets(),
  }: Pick<WorldOptions, 'target' | 'recorder' | 'logs' | 'secrets'>,
  { helpers, all }: Preparation,
  clock: RunClock,
  logOf: ((node: NodeId) => string) | undefined,
  malfunctions: Malfunctions,
): LogCollector {
  const createLog = target.system?.holdsOutput ? createHeldLog : createNodeLog;
  const logs = new Map(logOf === undefined ? [] : all.map((id) => [id, createLog(logOf(id))]));
  // The output of a built-in mechanism is already in the history, as notes.
  const isTraced = prefix !== undefined && isSystem(target);
  const trace = createTraceRecorder(isTraced ? traceName(prefix) : undefined, secrets, recorder, clock.now);
  const mask = !isSystem(target) ? String : secrets.mask;
  /** The number of notes received from each node. */
  const noteCounts = new Map<NodeId, number>();
  const watches = new Set<(activity: NodeActivity) => void>();
  let failure: HarnessError | undefined;
  const listener: NodeListener = {
    secrets,
    output(node, text) {
      logs.get(node)?.write(text);
      trace.output(node, text);
      if (!(node in helpers)) for (const report of watches) report({ kind: 'line', node, text });
    },
    line(node, text) {
      if (isSystem(target) || clock.isOver()) return;
      const { at, name, data } = JSON.parse(text) as { at: string; name: string; data: Json };
      noteCounts.set(node, (noteCounts.get(node) ?? 0) + 1);
      recorder.event({ at: clock.fromEngine(BigInt(at)), node, kind: 'note', name, data });
    },
    exited(node, setting, { at, ...exit }) {
      const { code, lastOutput, restarts } = exit;
      if (code === lostContainerCode)
        malfunctions.note(`the engine no longer has the container of ${node}`, clock.sinceBegin(at));
      if (node in helpers) {
        const isExpected = restarts || mayExitWith(code, setting) || clock.isOver();
        if (!isExpected) failure ??= helperExitError(target.name, node, 'unexpectedly', lastOutput);
        clock.act();
        return;
      }
      // The connections of a container are not watched, so it may talk to any other.
      const others = all.filter((id) => id !== node && id !== clientProgramId);
      const talksTo = target.system?.stubs === undefined ? others : [...others, stubsName];
      const event = exitEventOf({ ...exit, talksTo, isStartingUp: clock.now() === 0 });
      if (!clock.isOver()) recorder.event({ at: clock.sinceBegin(at), node, ...event });
    },
  };
  return {
    listener,
    lines: (report) => subscribe(watches, report),
    failure: () => failure,
    async flushNotes(nodes, http) {
      if (isSystem(target)) return;
      const deadline = performance.now() + flushTimeoutMs;
      await Promise.all(
        nodes.map(async (node) => {
          const port = node.port(ports.clients);
          if (port === undefined) return;
          const request = { agent: http, port, method: 'GET', path: '/inspect', timeoutMs: flushTimeoutMs } as const;
          const reply = await requestNode(request);
          if (reply.kind !== 'answer') return;
          const { notes } = reply.body as unknown as NodeReport;
          while ((noteCounts.get(node.id) ?? 0) < notes && performance.now() < deadline) await pause(5);
        }),
      );
    },
    traced: (connection) => ({ ...connection, traceRequests: () => trace.requestsOf(connection.process) }),
    mask,
    async saveTrace(containers) {
      if (!isTraced || clock.now() === 0) return;
      const stamped = (await Promise.all(containers.map(readStamped))).flat();
      trace.save(containers, (arrived) => withEngineTimes(arrived, stamped));
    },
    close() {
      for (const log of logs.values()) log.close(mask);
    },
  };
}
