/** Connects a client program in a container to the run's clients, over the container's standard input and output. */

import type { Duplex } from 'node:stream';
import { ProgramChannel } from '#harness/core/client-program/channel';
import { addressesFor, clientProgramId } from '#harness/core/client-program/model';
import type { WorldOptions } from '#harness/core/model/world';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import type { AgentLink } from '../agent-link.ts';
import { attachInput } from '../engine/attach.ts';
import type { Preparation } from '../images/preparation.ts';
import { containersByAddress } from '../nodes/addresses.ts';
import type { ContainerNode, NodeListener } from '../nodes/container-node.ts';
import type { RunClock } from '../run-clock.ts';

export interface ContainerProgram {
  readonly channel: ProgramChannel;
  /** Adds the program's output and its exit to what the listener does. */
  extend(listener: NodeListener): NodeListener;
  /** Call it when all containers run. The program learns no address before it is confined to them. */
  connect(containers: readonly ContainerNode[], agent: AgentLink): Promise<void>;
  failure(): HarnessError | undefined;
  close(): void;
}

/** Returns undefined if the service has no client program. */
export function createContainerProgram(
  { target, roles, variant }: WorldOptions,
  { settings }: Preparation,
  clock: RunClock,
  mask: (text: string) => string,
): ContainerProgram | undefined {
  const definition = target.system?.clientProgram;
  if (definition === undefined) return undefined;
  let input: Duplex | undefined;
  let failure: HarnessError | undefined;
  const channel = new ProgramChannel({
    addresses: addressesFor(definition, Object.keys(roles), (node) => settings.get(node)),
    variant,
    write: (text) => void input?.write(text),
    after: (delay, action) => void setTimeout(() => clock.isOver() || action(), delay / 1e6).unref(),
    mask,
    fail(error) {
      failure = error;
    },
  });
  const isProgram = (node: string): boolean => node === clientProgramId && !clock.isOver();
  return {
    channel,
    extend: (listener) => ({
      ...listener,
      line: (node, text) => (isProgram(node) ? channel.receive(text) : listener.line(node, text)),
      output(node, text) {
        if (isProgram(node)) channel.logged(text);
        listener.output(node, text);
      },
      exited(node, setting, exit) {
        if (isProgram(node)) channel.exited(exit.code);
        listener.exited(node, setting, exit);
      },
    }),
    async connect(containers, agent) {
      const { container } = containers.find(({ id }) => id === clientProgramId) as ContainerNode;
      const firsts = Object.fromEntries(containers.map(({ id, address }) => [id, address]));
      const addresses = [...containersByAddress(firsts).keys()];
      await agent.ask({ do: 'confine', container: container.id, addresses }).catch((cause: unknown) => {
        const message = `This engine cannot confine the client program to the run (${errorMessage(cause)}).`;
        throw new HarnessError({ code: 'missing', message, hint: 'Use Docker Engine, or add `-w sim`.', cause });
      });
      input = await attachInput(container, { readsOutput: false });
      // A broken pipe means that the program has exited, which the listener reports.
      input.on('error', () => {}).resume();
    },
    failure: () => failure,
    close: () => void input?.destroy(),
  };
}
