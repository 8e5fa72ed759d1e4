/** Clients for operations that no generator produces: those of a driver, and those of a scenario's steps. */
import type { Client } from '../../core/model/target.ts';
import type { Completion, Invocation, NodeId } from '../../core/model/types.ts';
import { assertCompletion, clientError, guardedConnection } from './client-error.ts';
import type { ClientPoolOptions } from './client-pool.ts';

export interface DirectClients {
  /** Starts an operation on a free client, and returns its index in the history. A `thread` shares its clients with no other. */
  invoke(
    invocation: Invocation,
    node: NodeId,
    done?: (index: number) => void,
    phase?: 'main' | 'final',
    thread?: number,
  ): number;
  /** The same without a record in the history. */
  invokeUnrecorded(invocation: Invocation, node: NodeId, done: (completion: Completion) => void): void;
  /** Later completions are not recorded. */
  close(): void;
}

interface Caller {
  readonly process: number;
  readonly node: NodeId;
  readonly thread: number | undefined;
  readonly client: Client;
}

export function createDirectClients(
  { world, recorder, open, failed }: Pick<ClientPoolOptions, 'world' | 'recorder' | 'open' | 'failed'>,
  newProcess: () => number,
): DirectClients {
  const free: Caller[] = [];
  const clients = new Set<Client>();
  let isClosed = false;
  const failedIn = (invocation: Invocation) => (error: unknown) => failed(clientError(error, invocation));

  const take = (invocation: Invocation, node: NodeId, thread?: number): Caller => {
    const position = free.findIndex((other) => other.node === node && other.thread === thread);
    if (position >= 0) return free.splice(position, 1)[0] as Caller;
    const process = newProcess();
    const client = open(guardedConnection(world.connection(process, node), failedIn(invocation)));
    clients.add(client);
    return { process, node, thread, client };
  };
  const perform = (caller: Caller, invocation: Invocation, done: (completion: Completion) => void): void => {
    const result: unknown = caller.client.invoke(invocation, (completion) => {
      if (isClosed) return;
      assertCompletion(completion, invocation);
      // After an unknown outcome the request may still be running, so its process is retired.
      if (completion.type !== 'info') free.push(caller);
      else {
        clients.delete(caller.client);
        caller.client.close();
      }
      done(completion);
    });
    if (result instanceof Promise) result.catch(failedIn(invocation));
  };
  return {
    invoke(invocation, node, done, phase = 'main', thread = undefined) {
      const caller = take(invocation, node, thread);
      const index = recorder.invoke(invocation, caller.process, node, world.now(), phase);
      perform(caller, invocation, (completion) => {
        recorder.complete(index, completion, world.now());
        done?.(index);
      });
      return index;
    },
    invokeUnrecorded: (invocation, node, done) => perform(take(invocation, node), invocation, done),
    close() {
      isClosed = true;
      for (const client of clients) client.close();
    },
  };
}
