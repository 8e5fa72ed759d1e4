/**
 * Waits until a node is ready. If it is not, the error says which ports it listens on and what it logged last.
 *
 * A node that listens on the wrong port or address fails well before the timeout, once its ports and output stop
 * changing.
 */
import type { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { System } from '../../core/model/target.ts';
import { errorMessage, HarnessError } from '../../core/util/errors.ts';
import { StartUpError } from '../../system/start-up-error.ts';
import { misplaced, portPatienceMs, type StartupProblem } from '../../system/wrong-port.ts';
import type { Listener } from '../agent/protocol.ts';
import type { ContainerNode } from './container-node.ts';
import { requestNode } from './http.ts';
import { isServed } from './ports.ts';

/** JVM programs can take a minute on a busy host. */
const readyTimeoutMs = 120_000;
/** The engine's proxy accepts connections even if nothing listens, so a check without a timeout could hang. */
const checkTimeoutMs = 5_000;
/** After this time, a progress message says what the run is waiting for. */
const progressAfterMs = 3_000;
/** How long a node's wrong ports must stay unchanged before it fails, depending on whether it is still logging. */
const giveUpAfterMs = { silent: 8_000, writing: 25_000 };
const pollIntervalMs = 500;
const crashLoop = 'it keeps exiting and being restarted';
const closedPort = 'nothing is listening on the port';

export interface ReadinessOptions {
  readonly target: { readonly name: string; readonly system?: Pick<System, 'ready'> };
  readonly http: Agent;
  /** Helpers may have none. */
  readonly mainPort: number | undefined;
  /** Other ports that the node is expected to open, possibly earlier. */
  readonly otherPorts?: readonly number[];
  /** Clients do not use the node. */
  readonly isBehind?: boolean;
  /** The node's listening ports, or undefined if they are unknown, as for helpers. */
  listeners(node: string): Promise<readonly Listener[] | undefined>;
  /** The path of the node's log file. */
  log?(node: string): string;
  readonly progress?: ((text: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

type Node = Pick<ContainerNode, 'id' | 'setting' | 'alive' | 'running' | 'port' | 'lastOutput' | 'lines' | 'health'> &
  Partial<Pick<ContainerNode, 'exitCode' | 'incarnation'>>;

/**
 * @returns the port that shows from now on whether the node is up: the main one, unless that is optional and stays closed
 * @throws HarnessError if the node exits, listens on the wrong port or times out, or if the run is interrupted
 */
export async function untilReady(node: Node, options: ReadinessOptions): Promise<number | undefined> {
  const { target, mainPort, signal, progress } = options;
  const began = performance.now();
  const checkPorts = createPortCheck(node, options);
  const isPortOptional = options.isBehind === true && node.setting.dockerDefaults === true;
  const findOtherPort = createPortSearch(node, options);
  let hasReported = false;
  let lastReason = '';
  const { every, retries, within = 0, startPeriod = 0 } = node.setting.healthCheck ?? {};
  const limitMs = Math.max(readyTimeoutMs, (startPeriod + (retries ?? 3) * ((every ?? 0) + within)) / 1e6);
  const mayGiveUp = every !== undefined && retries !== undefined;
  while (performance.now() - began < limitMs && node.alive()) {
    const state = node.running() ? await isReady(node, options) : crashLoop;
    if (state === true) return mainPort;
    const other = isPortOptional && state === closedPort ? await findOtherPort() : undefined;
    if (other !== undefined) {
      const problem = (await checkPorts()).wrongPort?.reason ?? `it has not opened port ${mainPort}`;
      progress?.(
        `${problem.replace(/^it/, node.id)}; continuing, because clients do not use it. To wait for it, add a health check`,
      );
      return other.port;
    }
    if (mayGiveUp && node.running() && (await node.health()) === 'unhealthy') {
      const hint =
        'Check its log and its health check. If it only needs longer, raise the retries or the start period.';
      throw startupError(node, options, {
        code: 'broken',
        reason: `it failed its health check ${retries} times`,
        hint,
      });
    }
    lastReason = state;
    if (signal?.aborted === true) {
      const message = `The run was interrupted before ${node.id} was ready.`;
      throw new HarnessError({ code: 'interrupted', message, hint: 'Run it again.' });
    }
    if (target.system !== undefined) {
      const { wrongPort, isStuck } = await checkPorts();
      if (wrongPort !== undefined && isStuck && !isPortOptional) throw startupError(node, options, wrongPort);
      if (!hasReported && performance.now() - began > progressAfterMs) {
        hasReported = true;
        // A failed readiness check is normal during start-up. Only a wrong port is worth a remark.
        const problem = wrongPort?.reason;
        progress?.(`waiting for ${node.id} of ${target.name} to start${problem === undefined ? '' : `: ${problem}`}`);
      }
    }
    // Back off, because each poll takes CPU time from a node that is slow to start.
    await pause(Math.min(500, Math.max(20, (performance.now() - began) / 25)));
  }
  if (!node.alive()) {
    const hint = `Check the command and the environment that \`container\` gives it.`;
    const exitCode = (await node.exitCode?.()) ?? -1;
    throw startupError(node, options, { code: 'broken', reason: 'it exited during startup', hint }, exitCode);
  }
  const { wrongPort } = await checkPorts();
  const where = mainPort === undefined ? '' : ` on port ${mainPort}`;
  const exitCode = await node.exitCode?.();
  const why = exitCode === undefined ? lastReason : `${lastReason}, and it last exited with code ${exitCode}`;
  const reason = `it is not ready${where} after ${Math.round(limitMs / 1000)} s: ${why}`;
  const check = target.system?.ready === undefined ? 'its ports and its health check' : 'the `ready` hook';
  const hint =
    exitCode === undefined
      ? `Check ${check}, and the log to see how far the node got.`
      : 'It exited and was restarted while starting. Check its command and its environment.';
  throw startupError(node, options, wrongPort ?? { code: 'broken', reason, hint });
}

/** Returns true, or the reason why the node is not ready. */
async function isReady(node: Node, { target, http, mainPort, listeners }: ReadinessOptions): Promise<true | string> {
  const port = mainPort === undefined ? undefined : node.port(mainPort);
  if (port === undefined && mainPort !== undefined) return 'it has no port yet';
  if (target.system === undefined) {
    const reply = await requestNode({
      agent: http,
      port: port as number,
      method: 'GET',
      path: '/inspect',
      timeoutMs: 1000,
    });
    return reply.kind === 'answer' ? true : reply.reason;
  }
  if (target.system.ready === undefined) return isHealthy(node, port, only(mainPort, listeners));
  const check = target.system.ready(`127.0.0.1:${port}`).then(
    (ready) => (ready ? (true as const) : '`ready` returned false'),
    (error: unknown) => `\`ready\` failed with “${errorMessage(error)}”`,
  );
  return Promise.race([check, pause(checkTimeoutMs, '`ready` timed out', { ref: false })]);
}

/** Checks readiness by health check and port alone. Returns true, or the reason why the node is not ready. */
export async function isHealthy(
  node: Pick<Node, 'id' | 'health'>,
  port: number | undefined,
  listeners: ReadinessOptions['listeners'],
): Promise<true | string> {
  const health = await node.health();
  if (health !== undefined) return health === 'healthy' ? true : `its health status is ${health}`;
  if (port === undefined) return true;
  // On a busy host the engine's proxy may be slow to close a connection that nothing is listening for.
  const open = (await isServed(port)) ? await listeners(node.id).catch(() => undefined) : [];
  return open === undefined || open.length > 0 ? true : closedPort;
}

const only =
  (wanted: number | undefined, listeners: ReadinessOptions['listeners']): ReadinessOptions['listeners'] =>
  async (node) =>
    (await listeners(node))?.filter(({ port }) => port === wanted);

/** The function returns undefined while the main port may yet open, and then another port that is open, if there is one. */
function createPortSearch(node: Node, { listeners }: ReadinessOptions) {
  const { ports } = node.setting;
  let [incarnation, lines] = [-1, -1];
  let [startedAt, loggedAt] = [0, 0];
  return async (): Promise<{ port: number | undefined } | undefined> => {
    const now = performance.now();
    const current = node.incarnation?.() ?? 0;
    if (current !== incarnation) [incarnation, startedAt, loggedAt] = [current, now, now];
    if (node.lines() !== lines) [lines, loggedAt] = [node.lines(), now];
    // A node that is logging may still be starting, so it gets three times as long.
    const waitedMs = Math.max(now - loggedAt, (now - startedAt) / 3);
    if (waitedMs <= portPatienceMs(ports, true)) return undefined;
    const states = await Promise.all(
      ports.slice(1).map((port) => isHealthy(node, node.port(port), only(port, listeners))),
    );
    const port = ports.slice(1)[states.indexOf(true)];
    return node.running() && waitedMs > portPatienceMs(ports, port !== undefined) ? { port } : undefined;
  };
}

/** Polls the node's listening ports and tracks how long they and its output have been unchanged. */
function createPortCheck(node: Node, { listeners, mainPort, otherPorts = [] }: ReadinessOptions) {
  let result: { wrongPort?: StartupProblem | undefined; isStuck: boolean } = { isStuck: false };
  let [ports, lines, checkedAt] = ['', -1, -Infinity];
  let [portsSince, linesSince] = [0, 0];
  /** Once the node listens on the right port, polling stops, because it costs the agent CPU time. */
  let isListening = false;
  return async () => {
    if (isListening || performance.now() - checkedAt < pollIntervalMs) return result;
    // An agent error is no reason to fail the node.
    const open = (await listeners(node.id).catch(() => undefined)) ?? [];
    const now = performance.now();
    checkedAt = now;
    isListening = open.some(({ port, local }) => port === mainPort && !local);
    const text = JSON.stringify(open);
    if (text !== ports) [ports, portsSince] = [text, now];
    if (node.lines() !== lines) [lines, linesSince] = [node.lines(), now];
    const portsUnchangedMs = now - portsSince;
    const silent = Math.min(portsUnchangedMs, now - linesSince);
    result = {
      wrongPort: misplaced(
        open.filter(({ port }) => !otherPorts.includes(port)),
        mainPort,
      ),
      isStuck: silent > giveUpAfterMs.silent || portsUnchangedMs > giveUpAfterMs.writing,
    };
    return result;
  };
}

function startupError(
  node: Node,
  { target, log }: ReadinessOptions,
  { code, reason, hint }: StartupProblem,
  exitCode?: number,
): HarnessError {
  const lastOutput = node.lastOutput();
  const outputNote = lastOutput === '' ? '' : `; its last output: ${lastOutput}`;
  const logNote = log === undefined || node.lines() === 0 ? '' : ` Its log is ${log(node.id)}`;
  const failure = { node: node.id, exitCode, reason: reason.replace(/^it/, node.id) };
  const message = `The containers of \`${target.name}\` did not come up (${failure.reason}${outputNote}).`;
  return new StartUpError({ code, message, hint: `${hint}${logNote}` }, failure);
}
