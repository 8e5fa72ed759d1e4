/**
 * The container of one node or helper: created once, then started and stopped many times. Its output is read as it arrives, so
 * that the history has what a node logged before it was killed.
 */

import type Docker from 'dockerode';
import { clientProgramId } from '#harness/core/client-program/model';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { NodeId } from '#harness/core/model/types';
import type { Secrets } from '#harness/core/secrets/secrets';
import { createRestartPolicy, policyOf } from '../../common/restart-policy.ts';
import { type Engine, reasonOf } from '../engine/engine.ts';
import type { ResourceLimits } from '../engine/resources.ts';
import { spareAddressOf } from './addresses.ts';
import { type Attachment, createOutput, type Output } from './output.ts';
import { publishedPorts } from './ports.ts';

export interface ContainerNode {
  readonly id: NodeId;
  /** That of its first container. */
  readonly setting: SystemContainer;
  currentSetting(): SystemContainer;
  /** Changes with `remake`. */
  readonly container: Docker.Container;
  readonly limits: ResourceLimits;
  /** The address on the run's network. It may change with `remake`. */
  readonly address: string;
  /** The loopback port for each of its ports. It is the same after each start. */
  readonly hostPorts: ReadonlyMap<number, number>;
  /** The number of starts. A command that was given to one process does not apply to the next. */
  incarnation(): number;
  running(): boolean;
  /** The milliseconds since its last start. */
  uptimeMs(): number;
  /** Whether it runs, or its restart policy may yet bring it back. */
  alive(): boolean;
  /** The loopback port on which a container port is published, or undefined while the container is down. */
  port(containerPort: number): number | undefined;
  start(): Promise<void>;
  /** Sets the function that the restart policy calls. Default: `start`. */
  restartWith(restart: () => Promise<unknown>): void;
  /** Replaces the stopped container with one that has these settings. It keeps its volumes. */
  remake(setting: SystemContainer, getsNewAddress: boolean): Promise<void>;
  /** The status of the health check, or undefined if there is none. */
  health(): Promise<string | undefined>;
  /** Marks the next exit as caused by a fault: it is not a crash, and the restart policy does not apply. */
  expectEnd(): void;
  /** Resolves when the engine knows that the container has exited. */
  ended(): Promise<void>;
  /** The code of the last exit that no fault caused. */
  exitCode(): Promise<number | undefined>;
  /** Stops following the container and leaves it running. */
  detach(): void;
  /** The log line that best explains the last exit, or an empty string. */
  lastOutput(): string;
  /** See `RecentOutput.crashFunction`. */
  readonly crashFunction: Output['crashFunction'];
  /** Leaves the lines so far out of `lastOutput`. */
  forgetOutput(): void;
  readonly awaitMark: Output['awaitMark'];
  /** The number of lines that the container has written. */
  lines(): number;
  readonly secrets: Secrets;
  /** Masks the run's secrets. */
  redact(text: string): string;
}

/** An exit that no fault caused. */
export interface Exit {
  /** On the host's monotonic clock. */
  readonly at: bigint;
  readonly code: number;
  readonly lastOutput: string;
  readonly isUncaught: boolean;
  readonly crashFunction: string | undefined;
  readonly restarts: boolean;
}

/** The exit code of a container that was removed, or whose engine has gone. */
export const lostContainerCode = -1;

export interface NodeListener {
  /** Learns the secrets of each container before it starts. */
  readonly secrets: Secrets;
  /** If this is set, each container is told where to write its assertions. `container` is its ID. */
  readonly assertions?: {
    starting(node: NodeId, container: string): Promise<void>;
    started(node: NodeId, container: string): void;
  };
  /** Receives each line of stdout. */
  line(node: NodeId, text: string): void;
  /** Receives each line of stdout and stderr, with secrets removed. */
  output(node: NodeId, text: string): void;
  exited(node: NodeId, setting: SystemContainer, exit: Exit): void;
}

export interface ContainerNodeParts
  extends Pick<ContainerNode, 'id' | 'setting' | 'address' | 'hostPorts' | 'limits' | 'redact'> {
  readonly engine: Engine;
  readonly listener: NodeListener;
  /** Builds or pulls the image if necessary, and returns its reference. */
  requireImage(image: string): Promise<string>;
  create(image: string, setting: SystemContainer, address: string): Promise<Docker.Container>;
  /** Is told before each start and after each exit. */
  onState?(isUp: boolean): void;
  /** Whether the run is being torn down. */
  isOver(): boolean;
}

export function createContainerNode(parts: ContainerNodeParts, first: Docker.Container): ContainerNode {
  const { id, setting, limits, listener } = parts;
  const output = createOutput(
    parts.engine,
    { isTty: setting.tty === true, logsStdout: id !== clientProgramId },
    parts.redact,
    {
      line: (text) => listener.line(id, text),
      output: (text) => listener.output(id, text),
    },
  );
  const restartDelay = createRestartPolicy(policyOf(setting));
  let container = first;
  let currentSetting = setting;
  let { address } = parts;
  let incarnation = 0;
  let startedAt = 0;
  /** `starting` lasts until the engine confirms the start; the process may exit before that. */
  let state: 'starting' | 'running' | 'restarting' | 'down' = 'down';
  let expected = true;
  let ports = new Map<number, number>();
  let attachment: Attachment | undefined;
  let exitCode: Promise<number | undefined> = Promise.resolve(undefined);
  let restart = (): Promise<unknown> => start();
  let restartTimer: NodeJS.Timeout | undefined;
  /** In a crash loop, the newest process may not have logged anything yet. */
  let outputBeforeRestart = '';

  const onUnexpectedExit = async (drained: Promise<unknown>, uptimeMs: number): Promise<number> => {
    const at = process.hrtime.bigint();
    await drained;
    const trace = { isUncaught: output.endsWithError(), crashFunction: output.crashFunction() };
    const { ExitCode: code, OOMKilled } = await exitStateOf(container);
    const delayMs = parts.isOver() ? undefined : restartDelay(code, uptimeMs);
    // A container that runs out of memory is killed without a chance to log.
    const lastOutput = OOMKilled ? 'killed by the kernel: out of memory' : output.summary();
    const report = (restarts: boolean, text: string): void => {
      if (!restarts) state = 'down';
      listener.exited(id, setting, { at, code, lastOutput: text, ...trace, restarts });
    };
    report(delayMs !== undefined, lastOutput);
    // If a fault has taken the node down since the exit, its heal does the restart.
    if (delayMs === undefined || expected) return code;
    restartTimer = setTimeout(() => {
      outputBeforeRestart = lastOutput;
      if (!parts.isOver()) restart().catch((error: unknown) => report(false, `restart failed: ${reasonOf(error)}`));
    }, delayMs);
    return code;
  };

  async function start(): Promise<void> {
    await exitCode;
    clearTimeout(restartTimer);
    await listener.assertions?.starting(id, container.id);
    startedAt = performance.now();
    const current = await output.attach(container);
    attachment = current;
    incarnation++;
    state = 'starting';
    parts.onState?.(true);
    void current.ended.then(() => {
      if (current.isDetached()) return;
      ports = new Map();
      parts.onState?.(false);
      outputBeforeRestart = '';
      state = expected || setting.restart === undefined ? 'down' : 'restarting';
      if (!expected) exitCode = onUnexpectedExit(current.drained, performance.now() - startedAt);
    });
    // Before the start, because another fault may stop the container before the engine has confirmed that it runs.
    expected = false;
    await container.start().catch((error: unknown) => {
      state = 'down';
      throw error;
    });
    listener.assertions?.started(id, container.id);
    // The restart policy may already have begun the next start.
    if (attachment === current && state === 'starting') state = 'running';
    const published = await publishedPorts(container, [...setting.ports, ...(setting.extraPorts ?? [])]);
    if (attachment === current && state === 'running') ports = published;
  }

  const expectEnd = (): void => {
    expected = true;
    clearTimeout(restartTimer);
    if (state === 'restarting') state = 'down';
  };

  return {
    id,
    setting,
    get container() {
      return container;
    },
    currentSetting: () => currentSetting,
    get address() {
      return address;
    },
    hostPorts: parts.hostPorts,
    limits,
    incarnation: () => incarnation,
    running: () => state === 'running',
    uptimeMs: () => performance.now() - startedAt,
    alive: () => state !== 'down',
    port: (containerPort) => ports.get(containerPort),
    start,
    restartWith(action) {
      restart = action;
    },
    async remake(next, getsNewAddress) {
      await exitCode;
      // First, because removing the container cannot be undone.
      const reference = await parts.requireImage(next.image);
      await container.remove({ force: true, v: true });
      if (getsNewAddress && next.address === undefined)
        address = address === parts.address ? spareAddressOf(address) : parts.address;
      container = await parts.create(reference, next, address);
      currentSetting = next;
    },
    health: async () => (await container.inspect()).State.Health?.Status,
    expectEnd,
    async ended() {
      await attachment?.ended;
      await container.wait();
    },
    exitCode: () => exitCode,
    detach() {
      expectEnd();
      attachment?.detach();
    },
    lastOutput: () => output.summary() || outputBeforeRestart,
    crashFunction: output.crashFunction,
    forgetOutput: output.forget,
    awaitMark: output.awaitMark,
    lines: output.count,
    secrets: listener.secrets,
    redact: parts.redact,
  };
}

async function exitStateOf(container: Docker.Container): Promise<{ ExitCode: number; OOMKilled: boolean }> {
  const lost = { ExitCode: lostContainerCode, OOMKilled: false };
  try {
    await container.wait();
    const { State } = await container.inspect();
    return State.Status === 'removing' ? lost : State;
  } catch {
    return lost;
  }
}
