/**
 * Lets a world send the requests for a node's state as it sends those of clients: to the client program, or for an `inspect` path with far
 * less CPU time than `fetch` takes.
 */
import { defined } from '../../util/defined.ts';
import type { Connection, RunningStack, Target } from '../target.ts';

export type PlainConnection = Pick<Connection, 'http'> & Pick<RunningStack, 'clientProgram'>;

/** If pitchpole has made the hook from a path or for a client program, `over` returns a copy that sends its requests over the given connection. */
export type StatusHook<Hook> = Hook & { readonly over?: (connection: PlainConnection) => Hook };

export function withPlainStatus(target: Target, connection: PlainConnection): Target {
  const { system } = target;
  if (system === undefined) return target;
  const inspect = hookOver(system.inspect, connection);
  const assemble = hookOver(system.assemble, connection);
  if (inspect === undefined) return target;
  return { ...target, system: { ...system, ...defined({ inspect, assemble }) } };
}

const hookOver = <Hook>(hook: StatusHook<Hook> | undefined, connection: PlainConnection): Hook | undefined =>
  hook?.over?.(connection);
