/** Performs a run under a `Driver`. The counterpart of `interpret`, which follows a plan that is fixed in advance. */
import type { Controls, Driver } from '../../core/model/driver.ts';
import type { Client } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import { assertCompletion, clientError, guardedConnection } from '../client-error.ts';
import type { Interpreted, InterpreterOptions } from '../interpreter.ts';

class Stopped extends Error {}

/** @throws any error from the driver or a client */
export async function drive(driver: Driver, mask: Controls['mask'], options: InterpreterOptions): Promise<Interpreted> {
  const { world, recorder, random, signal, open } = options;
  const { cluster } = world;
  const { clientNodes = cluster.nodes } = options;
  const free: { readonly process: number; readonly node: NodeId; readonly client: Client }[] = [];
  const clients: Client[] = [];
  let failure: { readonly error: unknown } | undefined;
  let doubts: readonly string[] = [];
  let isFinished = false;

  const invoke: Controls['invoke'] = (invocation, node) => {
    const failed = (error: unknown): void => {
      failure ??= { error: clientError(error, invocation) };
    };
    const position = free.findIndex((other) => other.node === node);
    const [reused] = position < 0 ? [] : free.splice(position, 1);
    const process = reused?.process ?? clients.length;
    const client = reused?.client ?? open(guardedConnection(world.connection(process, node), failed));
    clients[process] = client;
    const index = recorder.invoke(invocation, process, node, world.now(), 'main');
    const result: unknown = client.invoke(invocation, (completion) => {
      if (isFinished) return;
      assertCompletion(completion, invocation);
      recorder.complete(index, completion, world.now());
      // After an unknown outcome the request may still be running, so its process is retired.
      if (completion.type !== 'info') free.push({ process, node, client });
    });
    if (result instanceof Promise) result.catch(failed);
    return index;
  };
  const sleep: Controls['sleep'] = async (duration) => {
    await cluster.sleep(duration);
    if (isFinished || failure !== undefined || signal?.aborted === true) throw new Stopped();
  };

  const connect: Controls['connect'] = () => world.connection(-1, clientNodes[0] as NodeId);

  void sleep(0)
    .then(() => driver({ cluster, clientNodes, random, recorder, invoke, connect, mask, sleep }))
    .then(
      (reasons) => {
        doubts = reasons;
      },
      (error: unknown) => {
        if (error instanceof Stopped) doubts = [`interrupted after ${(world.now() / 1e9).toFixed(1)} s`];
        else failure ??= { error };
      },
    )
    .then(() =>
      // The world checks for completion only after an action.
      world.at(world.now(), () => {
        isFinished = true;
      }),
    );
  try {
    await world.run(() => isFinished);
  } finally {
    isFinished = true;
    for (const client of clients) client.close();
  }
  if (failure !== undefined) throw failure.error;
  return { history: recorder.end(world.now()), inconclusiveReasons: doubts, interrupted: signal?.aborted === true };
}
