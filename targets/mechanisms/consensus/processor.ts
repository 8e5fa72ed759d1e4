/**
 * A replica with one processor: requests take time there, and whatever else it has to do, such as the next heartbeat, waits in the same
 * line. So the line has to be short: who comes when it is full is refused, and may come again (admission control).
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import { createService } from '../parts/service.ts';
import type { Answer } from './messages.ts';

export interface ProcessorOptions {
  readonly requestMs: number;
  /** So many may wait; more requests are refused. */
  readonly mostWaiting: number;
}

/** @param create the replica, over the environment that it is given */
export function onOneProcessor(
  environment: Environment,
  { requestMs, mostWaiting }: ProcessorOptions,
  create: (environment: Environment) => Node,
): Node {
  const service = createService(environment, { workers: 1 });
  /** A timer may be set anew or cancelled while it waits for its turn. */
  const due = new Map<string, () => void>();
  const timers: Environment['timers'] = {
    set(name, after, handler) {
      due.set(name, handler);
      environment.timers.set(name, after, () =>
        service.submit(0, () => {
          if (due.get(name) === handler) handler();
        }),
      );
    },
    cancel(name) {
      due.delete(name);
      environment.timers.cancel(name);
    },
  };
  const replica = create({ ...environment, timers });
  return {
    ...replica,
    onMessage: (from, body) => void service.submit(0, () => replica.onMessage(from, body)),
    onRequest(body, reply) {
      if (service.waiting() >= mostWaiting) reply({ ok: false, error: 'overloaded' } satisfies Answer);
      else service.submit(requestMs * 1e6, () => replica.onRequest(body, reply));
      environment.metrics.set('consensus_waiting', service.waiting());
    },
  };
}
