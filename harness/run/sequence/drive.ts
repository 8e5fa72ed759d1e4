/** Performs a run under a `Driver`. The counterpart of `interpret`, which follows a plan that is fixed in advance. */
import type { Controls, Driver } from '../../core/model/driver.ts';
import type { NodeId } from '../../core/model/types.ts';
import { createDirectClients } from '../clients/direct-clients.ts';
import type { Interpreted, InterpreterOptions } from '../interpreter.ts';

class Stopped extends Error {}

/** @throws any error from the driver or a client */
export async function drive(driver: Driver, mask: Controls['mask'], options: InterpreterOptions): Promise<Interpreted> {
  const { world, recorder, random, signal, open } = options;
  const { cluster, tracedStore } = world;
  const { clientNodes = cluster.nodes } = options;
  let failure: { readonly error: unknown } | undefined;
  let doubts: readonly string[] = [];
  let isFinished = false;

  let processes = 0;
  /** A client that has thrown never completes its operation. */
  const waiting = new Set<(error: unknown) => void>();
  const failed = (error: unknown): void => {
    failure ??= { error };
    for (const reject of waiting) reject(error);
  };
  const { invoke, invokeUnrecorded, close } = createDirectClients({ world, recorder, open, failed }, () => processes++);
  const sleep: Controls['sleep'] = async (duration) => {
    await cluster.sleep(duration);
    if (isFinished || failure !== undefined || signal?.aborted === true) throw new Stopped();
  };

  const perform: Controls['perform'] = (invocation, node) =>
    new Promise((resolve, reject) => {
      waiting.add(reject);
      invokeUnrecorded(invocation, node, (completion) => {
        waiting.delete(reject);
        resolve(completion);
      });
    });
  const connect: Controls['connect'] = () => world.connection(-1, clientNodes[0] as NodeId);

  void sleep(0)
    .then(() => driver({ cluster, clientNodes, random, recorder, tracedStore, invoke, perform, connect, mask, sleep }))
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
    close();
  }
  if (failure !== undefined) throw failure.error;
  return { history: recorder.end(world.now()), inconclusiveReasons: doubts, interrupted: signal?.aborted === true };
}
