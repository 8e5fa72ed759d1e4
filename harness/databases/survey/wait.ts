/**
 * Watches a stack until it has stopped changing. Nothing says when that is: a server may still initialize its folder, and a job may
 * join two of them into a cluster later.
 */
import { posix } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Examination, ExaminedProcess } from '../../core/model/stack/examination.ts';
import type { NodeId } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import type { Family } from '../family.ts';
import type { Credentials } from './access.ts';
import { type Cluster, clustersOf, describedIn, type Forwards, nodesOf } from './clusters.ts';
import { type ClosedPort, createLooks, type Look } from './looks.ts';
import type { OpenStack } from './stack.ts';

export interface Settled extends Look {
  readonly clusters: readonly Cluster[];
}

export interface WaitOptions extends Credentials {
  readonly families: readonly Family[];
  readonly signal: AbortSignal;
  progress(text: string): void;
}

/** All in milliseconds. */
const times = {
  betweenLooks: 1000,
  /** Without any change, if it is known what each container is for. A proxy needs a few checks to find its servers. */
  quiet: 7000,
  /** The same if it is not. */
  quietInDoubt: 25_000,
  /** The same if a container looks as if it were about to do something. */
  quietWhileAwaited: 90_000,
  /** A job may create the users after the server has started. */
  refusals: 15_000,
  /** A container may fail until another is up. */
  crashes: 30_000,
  all: 180_000,
  betweenNews: 10_000,
};

/** Returns a function that waits. @throws HarnessError if a server refuses every login, keeps failing, or its cluster does not form */
export function createWait(stack: OpenStack, options: WaitOptions): () => Promise<Settled> {
  const { families, signal, progress } = options;
  const takeLook = createLooks(stack, families, options);
  const forwards: Forwards = new Map();
  let last = { outline: '', changedAt: 0 };
  // A job or the application may create its database long after the first login.
  let secondLogin: 'pending' | 'now' | 'done' = 'pending';
  return async () => {
    const start = performance.now();
    let newsAt = start + times.betweenNews;
    for (; !signal.aborted; await pause(times.betweenLooks)) {
      const look = await takeLook(secondLogin === 'now');
      if (secondLogin === 'now') secondLogin = 'done';
      const settled = { ...look, clusters: await clustersOf(stack, look.entered, forwards) };
      const gap = gapIn(settled);
      const outline = JSON.stringify([
        gap === undefined,
        look.entered.map(({ node, port }) => [node, port]),
        look.sealed,
        jobsIn(look),
      ]);
      if (outline !== last.outline) last = { outline, changedAt: performance.now() };
      const quietFor = performance.now() - last.changedAt;
      const isOverdue = performance.now() - start > times.all;
      refuseLockedPorts(settled);
      const unexplained = unexplainedIn(look);
      if (quietFor > times.refusals) refuseSealedPorts(look, unexplained, families);
      const isSettled = gap === undefined && (quietFor > quietTimeFor(unexplained, families) || isOverdue);
      if (isSettled || quietFor > times.crashes || isOverdue) refuseFailedServers(look, families);
      if (gap !== undefined && isOverdue) throw notFormed(gap);
      if (isSettled && secondLogin === 'done') return settled;
      if (isSettled) secondLogin = 'now';
      if (performance.now() < newsAt) continue;
      newsAt += times.betweenNews;
      if (gap !== undefined) progress(`waiting, because ${gap}`);
      else if (unexplained.size > 0) progress(`waiting to see what ${[...unexplained.keys()].join(', ')} will do`);
    }
    throw new HarnessError({ code: 'interrupted', message: 'Interrupted while the stack was examined.', hint: '' });
  };
}

export const jobsIn = ({ examinations }: Look): NodeId[] =>
  [...examinations].filter(([, { state, exitCode }]) => state === 'exited' && exitCode === 0).map(([node]) => node);

function gapIn(settled: Settled): string | undefined {
  const [closed] = neededPortsIn(settled);
  if (closed !== undefined) return `${closed.node} does not serve on port ${closed.port} (${closed.because})`;
  return settled.clusters.map((cluster) => cluster.family.findGap(describedIn(cluster))).find(Boolean);
}

/** A server may have further ports for its peers or its administrators, and a proxy may have logins of its own. */
function neededPortsIn({ closed, entered, examinations }: Look): ClosedPort[] {
  const isProxy = ({ node, family }: ClosedPort): boolean => {
    const { peers = [], processes = [] } = examinations.get(node) ?? {};
    const reachesServer = entered.some(
      (server) =>
        server.family === family && peers.some((peer) => peer.node === server.node && peer.port === server.port),
    );
    const programs = entered.filter((server) => server.family === family).flatMap((server) => programsAt(server));
    return reachesServer && !processes.some((one) => programs.includes(programOf(one)));
  };
  const programsAt = ({ node, port }: Pick<ClosedPort, 'node' | 'port'>): string[] =>
    (examinations.get(node)?.processes ?? []).filter(({ ports }) => ports.includes(port)).map(programOf);
  const serves = (node: NodeId): boolean =>
    entered.some((port) => port.node === node && port.description.kind !== 'status');
  return closed.filter((port) => !serves(port.node) && !isProxy(port));
}

function refuseLockedPorts(settled: Settled): void {
  const locked = neededPortsIn(settled).find(
    ({ refusedSince }) => refusedSince !== undefined && performance.now() - refusedSince > times.refusals,
  );
  if (locked === undefined) return;
  const { node, port, tls, because } = locked;
  const certificate = tls === undefined ? '' : ', or a certificate with --client-cert';
  throw new HarnessError({
    code: 'bad-usage',
    message: `${node} accepts none of the logins that were tried on port ${port} (${because.replace(/\.$/, '')}).`,
    hint: `Give one that may read the server's status and create a table, topic or key, with --login user:password or PITCHPOLE_LOGIN${certificate}.`,
  });
}

/** An application may want a certificate too, but its image declares no port of a database. */
function refuseSealedPorts(
  { sealed, closed }: Look,
  unexplained: ReadonlyMap<NodeId, Examination>,
  families: readonly Family[],
): void {
  for (const { node, port } of sealed) {
    const examination = unexplained.get(node);
    // It may be the port for the peers of a server that is not ready.
    if (examination === undefined || nodesOf(closed).includes(node) || !declaresKnownPort(examination, families))
      continue;
    throw new HarnessError({
      code: 'bad-usage',
      message: `${node} wants a client's certificate on port ${port}, and accepts none of those that were tried.`,
      hint: 'Give one and its key with --client-cert.',
    });
  }
}

/** The containers whose image declares the port of a database and that are busy, but in which no server answers. */
export const silentServersIn = (look: Look, families: readonly Family[]): NodeId[] =>
  [...unexplainedIn(look)].filter(([, one]) => declaresKnownPort(one, families)).map(([node]) => node);

const hasFailed = ({ state, exitCode }: Examination): boolean => state !== 'running' && exitCode !== 0;

const declaresKnownPort = ({ declaredPorts }: Examination, families: readonly Family[]): boolean =>
  families
    .flatMap(({ protocols }) => Object.values(protocols).slice(0, 1))
    .some(({ usualPorts }) => usualPorts.some((port) => declaredPorts.includes(port)));

/** The stack is then not the one that its file describes, so a pass for the rest would mislead. */
function refuseFailedServers({ examinations }: Look, families: readonly Family[]): void {
  const [node, failed] = [...examinations].find(([, one]) => hasFailed(one) && declaresKnownPort(one, families)) ?? [];
  if (failed === undefined) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `${node} ${describeExit(failed)}.`,
    hint: 'Correct the stack until `docker compose up` starts it with empty volumes.',
  });
}

export function describeExit({ state, exitCode, lastOutput }: Examination): string {
  const exit = `exited with code ${exitCode}${lastOutput === '' ? '' : ` (${lastOutput})`}`;
  return state === 'restarting' ? `${exit} and keeps restarting` : exit;
}

const notFormed = (gap: string): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `The stack did not form within ${times.all / 1000} s: ${gap}.`,
    hint: 'If it needs a command after `docker compose up`, add a service that runs it, in a second file for --compose.',
  });

const programOf = ({ words }: ExaminedProcess): string => posix.basename(words[0]?.split(' ')[0] ?? '');

const isSleeping = (process: ExaminedProcess): boolean =>
  programOf(process) === 'sleep' && Number(process.words[1]) * 1000 < times.quietWhileAwaited;

const onlyWaits = (process: ExaminedProcess): boolean =>
  /^(sh|bash|dash|ash|sleep|tail|cat|tini|dumb-init|docker-init)$/.test(programOf(process)) && !isSleeping(process);

/** The containers that may yet turn out to be a server or a job. */
function unexplainedIn({ examinations, entered }: Look): Map<NodeId, Examination> {
  const known = nodesOf(entered);
  const isIdle = ({ state, processes }: Examination): boolean =>
    state === 'running' && processes.length > 0 && processes.every(onlyWaits);
  const isOpen = ([node, one]: [NodeId, Examination]): boolean =>
    !known.includes(node) && one.state !== 'exited' && !isIdle(one);
  return new Map([...examinations].filter(isOpen));
}

function quietTimeFor(unexplained: ReadonlyMap<NodeId, Examination>, families: readonly Family[]): number {
  const all = [...unexplained.values()];
  const isAwaited = (one: Examination): boolean => declaresKnownPort(one, families) || one.processes.some(isSleeping);
  if (all.some(isAwaited)) return times.quietWhileAwaited;
  return all.every(({ health }) => health === 'healthy') ? times.quiet : times.quietInDoubt;
}
