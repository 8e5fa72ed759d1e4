/**
 * The wait until a node serves, and what is said of one that does not: on which ports it listens, and what it wrote last.
 *
 * A node that listens elsewhere is given up long before the time is over, once neither its ports nor its output
 * change any more. It would never come.
 */
import type { Agent } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { System } from '../../core/model/target.ts';
import { type ErrorCode, HarnessError, wordsOf } from '../../core/util/errors.ts';
import type { Listener } from '../agent/protocol.ts';
import type { ContainerNode } from './container-node.ts';
import { asking } from './http.ts';
import { isServed } from './ports.ts';

/** Programs for the JVM take a minute on a busy machine. */
const readyWithinMs = 120_000;
/** The engine takes connections for a port on which nobody listens: who asks there without a limit waits for ever. */
const answerWithinMs = 5_000;
/** From then on the person is told what is waited for. */
const patienceMs = 3_000;
/** So long nothing new is seen of a node that listens elsewhere, or no new port of one that goes on writing. */
const stillMs = { silent: 8_000, writing: 25_000 };
const lookEveryMs = 500;

export interface Waiting {
  readonly target: { readonly name: string; readonly system?: Pick<System, 'ready'> };
  readonly http: Agent;
  /** Helpers may have none. */
  readonly mainPort: number | undefined;
  /** Where it listens too, and perhaps sooner. */
  readonly otherPorts?: readonly number[];
  /** Where the node's processes listen; undefined where nobody can tell, as of helpers. */
  listeners(node: string): Promise<readonly Listener[] | undefined>;
  /** Where its output is kept. */
  log?(node: string): string;
  readonly progress?: ((text: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

type Node = Pick<ContainerNode, 'id' | 'setting' | 'alive' | 'running' | 'port' | 'lastOutput' | 'lines' | 'health'>;

/** @throws HarnessError where it ends, listens elsewhere, does not serve in time, or is no longer waited for */
export async function untilReady(node: Node, waiting: Waiting): Promise<void> {
  const { target, mainPort, signal, progress } = waiting;
  const began = performance.now();
  const look = createLook(node, waiting);
  let told = false;
  let answer = '';
  const { every, retries, within = 0, startPeriod = 0 } = node.setting.healthCheck ?? {};
  const limitMs = Math.max(readyWithinMs, (startPeriod + (retries ?? 3) * ((every ?? 0) + within)) / 1e6);
  const mayGiveUp = every !== undefined && retries !== undefined;
  while (performance.now() - began < limitMs && node.alive()) {
    const state = node.running() ? await isReady(node, waiting) : 'it keeps exiting and being restarted';
    if (state === true) return;
    if (mayGiveUp && node.running() && (await node.health()) === 'unhealthy') {
      const hint =
        'Look at its log and its health check. If it only needs longer, raise the retries or the start period.';
      throw notUp(node, waiting, { code: 'broken', reason: `it failed its health check ${retries} times`, hint });
    }
    answer = state;
    if (signal?.aborted === true) {
      const message = `The run was interrupted before ${node.id} served.`;
      throw new HarnessError({ code: 'interrupted', message, hint: 'Run it again.' });
    }
    if (target.system !== undefined) {
      const { elsewhere, hopeless } = await look();
      if (elsewhere !== undefined && hopeless) throw notUp(node, waiting, elsewhere);
      if (!told && performance.now() - began > patienceMs) {
        told = true;
        progress?.(`${node.id} does not serve yet: ${elsewhere?.reason ?? answer}`);
      }
    }
    // Each question takes processor time from a node that is slow to start.
    await pause(Math.min(500, Math.max(20, (performance.now() - began) / 25)));
  }
  if (!node.alive()) {
    const hint = `Look at the command and the environment that \`container\` gives it.`;
    throw notUp(node, waiting, { code: 'broken', reason: 'it ended while it started', hint });
  }
  const { elsewhere } = await look();
  const where = mainPort === undefined ? '' : ` on port ${mainPort}`;
  const reason = `it does not serve${where} after ${Math.round(limitMs / 1000)} s: ${answer}`;
  const hint = 'Look at what `ready` asks for, or at the log, which says how far the node came.';
  throw notUp(node, waiting, elsewhere ?? { code: 'broken', reason, hint });
}

/** True, or what it said instead. */
async function isReady(node: Node, { target, http, mainPort, listeners }: Waiting): Promise<true | string> {
  const port = mainPort === undefined ? undefined : node.port(mainPort);
  if (port === undefined && mainPort !== undefined) return 'it has no port yet';
  if (target.system === undefined) {
    const reply = await asking({ agent: http, port: port as number, method: 'GET', path: '/inspect', timeoutMs: 1000 });
    return reply.kind === 'answer' ? true : reply.reason;
  }
  if (target.system.ready === undefined) return isHealthy(node, port, listeners);
  const asked = target.system.ready(`127.0.0.1:${port}`).then(
    (ready) => (ready ? (true as const) : '`ready` says no'),
    (error: unknown) => `\`ready\` fails with “${wordsOf(error)}”`,
  );
  return Promise.race([asked, pause(answerWithinMs, '`ready` gets no answer', { ref: false })]);
}

/** True, or what is wrong, where nothing but its health check and its port can tell. */
export async function isHealthy(
  node: Pick<Node, 'id' | 'health'>,
  port: number | undefined,
  listeners: Waiting['listeners'],
): Promise<true | string> {
  const health = await node.health();
  if (health !== undefined) return health === 'healthy' ? true : `its health check says ${health}`;
  if (port === undefined) return true;
  // On a busy machine the engine may take its time to end a connection that it should not have taken.
  const open = (await isServed(port)) ? await listeners(node.id).catch(() => undefined) : [];
  return open === undefined || open.length > 0 ? true : 'nobody answers there';
}

interface Trouble {
  readonly code: ErrorCode;
  readonly reason: string;
  readonly hint: string;
}

/** Looks now and then, and remembers since when nothing has changed. */
function createLook(node: Node, { listeners, mainPort, otherPorts = [] }: Waiting) {
  let seen: { elsewhere?: Trouble | undefined; hopeless: boolean } = { hopeless: false };
  let [ports, lines, lookedAt] = ['', -1, -Infinity];
  let [portsSince, linesSince] = [0, 0];
  /** Then there is nothing more to find out, and looking costs the agent processor time. */
  let isInPlace = false;
  return async () => {
    if (isInPlace || performance.now() - lookedAt < lookEveryMs) return seen;
    // An agent that does not know is no reason to give a node up.
    const open = (await listeners(node.id).catch(() => undefined)) ?? [];
    const now = performance.now();
    lookedAt = now;
    isInPlace = open.some(({ port, local }) => port === mainPort && !local);
    const text = JSON.stringify(open);
    if (text !== ports) [ports, portsSince] = [text, now];
    if (node.lines() !== lines) [lines, linesSince] = [node.lines(), now];
    const still = now - portsSince;
    const silent = Math.min(still, now - linesSince);
    seen = {
      elsewhere: misplaced(
        open.filter(({ port }) => !otherPorts.includes(port)),
        mainPort,
      ),
      hopeless: silent > stillMs.silent || still > stillMs.writing,
    };
    return seen;
  };
}

/** Why nobody reaches it, though it listens. Exported for its test. */
export function misplaced(open: readonly Listener[], mainPort: number | undefined): Trouble | undefined {
  const here = open.filter(({ port }) => port === mainPort);
  if (open.length === 0 || here.some(({ local }) => !local)) return undefined;
  if (here.length > 0) {
    const reason = `it listens on port ${mainPort} at its loopback address only, which nobody outside its container reaches`;
    return { code: 'bad-usage', reason, hint: 'Have it listen on 0.0.0.0.' };
  }
  const others = [...new Set(open.map(({ port }) => port))].sort((a, b) => a - b);
  const reason = `it listens on port ${others.join(' and ')}, and not on ${mainPort}`;
  const hint = `Give \`container\` the port of its clients as the first of its \`ports\`, such as [${others[0]}], or have the node listen on ${mainPort}.`;
  return { code: 'bad-usage', reason, hint };
}

function notUp(node: Node, { target, log }: Waiting, { code, reason, hint }: Trouble): HarnessError {
  const words = node.lastOutput();
  const said = words === '' ? '' : `; its last output: ${words}`;
  const kept = log === undefined || node.lines() === 0 ? '' : ` Its log is ${log(node.id)}`;
  return new HarnessError({
    code,
    message: `The containers of \`${target.name}\` did not come up (${reason.replace(/^it/, node.id)}${said}).`,
    hint: `${hint}${kept}`,
  });
}
