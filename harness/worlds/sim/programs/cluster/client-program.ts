/** Connects a simulated client program to the run's clients. */
import { maxResponseLength, ProgramChannel } from '#harness/core/client-program/channel';
import { addressesFor, clientProgramId } from '#harness/core/client-program/model';
import type { WorldOptions } from '#harness/core/model/world';
import { createLineSplitter } from '#harness/core/util/lines';
import type { Deployment } from '../deployment.ts';
import type { Clients } from './clients.ts';
import type { Logs } from './logs.ts';

/** Call it before the program starts. Returns undefined if the service has none. */
export function connectClientProgram(
  { target, roles, variant }: WorldOptions,
  { programs }: Deployment,
  clients: Clients,
  { mask }: Logs,
): ProgramChannel | undefined {
  const definition = target.system?.clientProgram;
  // A response arrives in an event of the program, but its promise must be resolved in one of the clients.
  const responses = createLineSplitter((line) => clients.after(0, () => channel.receive(line)), maxResponseLength);
  const write = definition && programs[clientProgramId]?.takeConsole?.(responses.write);
  if (definition === undefined || write === undefined) return undefined;
  const channel = new ProgramChannel({
    addresses: addressesFor(definition, Object.keys(roles), (node) => programs[node]?.settings),
    variant,
    write,
    after: clients.after,
    mask,
    fail: (error) => clients.host.kernel.loop.fail(error),
  });
  return channel;
}
