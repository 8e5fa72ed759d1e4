/** Sends an operator's command to a node, and its undo at the heal. A node gets them in the order in which they were sent. */
import type { FaultTable } from '../../core/faults/faults.ts';
import { isDiskError } from '../../core/measure/deaths.ts';
import type { Node } from '../../core/model/node.ts';
import type { Evidence, Json } from '../../core/model/types.ts';
import type { Host } from './host.ts';
import type { Injector } from './injector.ts';
import { copyJson } from './seal.ts';

export function controlFault({ hostOf, activate }: Injector): NonNullable<FaultTable['control']> {
  /** The undos that were sent to a paused process, and that it has not handled yet. */
  const queuedUndos = new WeakMap<Node, readonly Json[]>();

  const deliverUndos = (running: Node): void => {
    const undos = queuedUndos.get(running) ?? [];
    queuedUndos.delete(running);
    for (const undo of undos) running.control?.(undo);
  };

  const deliver = (host: Host, body: Json): Evidence => {
    const text = JSON.stringify(body);
    let isOtherFault = false;
    const answer = host.call((running) => {
      try {
        // A resumed node may stall with an undo still in its backlog, which would later cancel this command.
        deliverUndos(running);
        return copyJson(running.control?.(body) ?? null);
      } catch (error) {
        // A command that writes to the disk can meet a crash point, which has already ended the process, or a disk fault.
        isOtherFault = !host.up() || isDiskError(String(error));
        throw error;
      }
    });
    if (answer !== undefined)
      return { took: true, how: `${host.id} received ${text} and replied ${JSON.stringify(answer)}` };
    return isOtherFault
      ? { took: false, how: `another fault stopped ${host.id} during the command ${text}`, nothingToDo: true }
      : { took: false, how: `${host.id} crashed on the command ${text}` };
  };

  return async ({ node, command, undo }) => {
    const host = hostOf(node);
    let incarnation = 0;
    const send = (body: Json): Evidence => {
      if (!host.up() || host.paused()) {
        const state = host.up() ? 'paused' : 'down';
        return { took: false, how: `${node} is ${state} and cannot accept commands`, nothingToDo: true };
      }
      if (host.process()?.node?.control === undefined)
        return { took: false, how: `${node} does not accept commands`, nothingToDo: true };
      return deliver(host, body);
    };
    const heal = (): Evidence => {
      const running = host.process()?.node;
      if (running === undefined || host.incarnation() !== incarnation || !host.up()) {
        const how = `${node}: the process that received the command has exited, so there is nothing to undo`;
        return { took: true, how };
      }
      if (!host.paused()) return send(undo);
      queuedUndos.set(running, [...(queuedUndos.get(running) ?? []), undo]);
      host.dispatch(() => deliverUndos(running), undefined);
      return { took: true, how: `${node} is paused; ${JSON.stringify(undo)} is queued` };
    };
    const inject = (): Evidence => {
      incarnation = host.incarnation();
      return send(command);
    };
    return activate(`control ${node} ${JSON.stringify(command)}`, inject, heal);
  };
}
