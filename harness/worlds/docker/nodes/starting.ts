/** Containers and real time, as the start-up procedure in `harness/worlds/common` sees them. */
import { setTimeout as pause } from 'node:timers/promises';
import { milliseconds } from '#harness/core/model/define';
import { HarnessError, Refusal } from '#harness/core/util/errors';
import type { StartClock, StartingNode } from '../../common/start-up/model.ts';
import type { AgentLink } from '../agent-link.ts';
import { reasonOf } from '../engine/engine.ts';
import type { ContainerNode } from './container-node.ts';
import { runHooks } from './exec.ts';
import { isServed } from './ports.ts';

export const realClock: StartClock = {
  isSimulated: false,
  now: () => performance.now() * 1e6,
  sleep: (duration) => pause(duration / 1e6),
  within: (limit, work) => Promise.race([work, pause(limit / 1e6, undefined, { ref: false })]),
  pollInterval: (waited) => Math.min(milliseconds(500), Math.max(milliseconds(20), waited / 25)),
};

export interface StartingContainer extends StartingNode {
  readonly node: ContainerNode;
}

export function startingContainer(
  { node, installTrust }: { node: ContainerNode; installTrust(): Promise<void> },
  facts: Pick<StartingNode, 'isHelper' | 'isBehind' | 'log'>,
  agent: Promise<AgentLink>,
): StartingContainer {
  // An agent error is no reason to fail the node.
  const listeners = () =>
    agent
      .then((link) => link.ask({ do: 'listeners', container: node.container.id }))
      .then(
        (reply) => reply.listeners,
        () => undefined,
      );
  return {
    ...node,
    ...facts,
    node,
    mainPort: node.setting.ports[0],
    async start() {
      await installTrust();
      await node.start().catch((error: unknown) => {
        throw executableError(node, error) ?? error;
      });
      const failure = await runHooks(node, 'post_start');
      if (failure === undefined) return;
      const hint = 'Fix that command, or remove it for the test.';
      throw new HarnessError({ code: 'broken', message: `${failure}.`, hint });
    },
    addressOf: (port) => (node.port(port) === undefined ? undefined : `127.0.0.1:${node.port(port)}`),
    async accepts(port) {
      const published = node.port(port);
      if (published === undefined || !(await isServed(published))) return false;
      // On a busy host the engine's proxy may be slow to close a connection that nothing is listening for.
      return (await listeners())?.some((open) => open.port === port) ?? true;
    },
    listeners: async () => (await listeners()) ?? [],
  };
}

/** As runc and crun report it. */
const unusableExecutable = /exec: \\?"(?<runc>[^"\\]+)|executable file `(?<crun>[^`]+)`/;

function executableError({ id, setting, redact }: ContainerNode, cause: unknown): HarnessError | undefined {
  const reason = reasonOf(cause);
  const { crun, runc: name = crun } = unusableExecutable.exec(reason)?.groups ?? {};
  if (name === undefined) return undefined;
  const problem = /not found|no such file/i.test(reason) ? 'was not found' : 'is not executable';
  return new Refusal(
    `${id} cannot start, because \`${redact(name)}\` ${problem} in its image \`${setting.image}\`.`,
    'Check its `command`, its `entrypoint` and its mounts.',
  );
}
