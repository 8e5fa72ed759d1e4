/** Applies the active faults to each request that a stub receives. */
import type { ActiveFault } from '../../core/faults/cluster.ts';
import { formatCount } from '../../core/measure/format.ts';
import type { StubFault, StubRequest, StubResponse } from '../../core/model/stub.ts';
import { alteredResponse, errorResponse } from './messages.ts';

export interface StubFaults {
  inject(fault: StubFault): ActiveFault;
  /**
   * Resolves to undefined if the connection is to be closed without an answer.
   *
   * @param answer runs the route, unless it is given the response of a fault
   * @param gone resolves if the caller closes its connection
   */
  apply(
    host: string,
    request: StubRequest,
    answer: (fault?: StubResponse) => Promise<StubResponse>,
    gone: Promise<void>,
  ): Promise<StubResponse | undefined>;
}

/** Like a full listen queue, this bounds the memory of a retry storm. */
const maxWaiting = 5000;

export const injectedError = (status: number): StubResponse =>
  errorResponse(status, 'Injected by pitchpole. Try again.');

export function createStubFaults(): StubFaults {
  const active = new Set<Running>();
  return {
    inject(fault) {
      const running = start(fault);
      active.add(running);
      return {
        evidence: { took: true, how: 'the stub applies it to each request' },
        async heal() {
          active.delete(running);
          const affected = running.end();
          return { took: true, how: `it affected ${formatCount(affected)} of the requests`, affected };
        },
      };
    },
    async apply(host, request, answer, gone) {
      const faults = [...active].filter(({ fault }) => fault.matches(host, request));
      if (faults.some(({ isFull }) => isFull())) return undefined;
      const hit = faults.map((running) => ({ ...running, failure: running.decide() })).find(({ failure }) => failure);
      // As in a real service, delayed work is done even if its caller has left.
      for (const { delay } of faults) await delay(host);
      if (hit === undefined) return answer();
      switch (hit.failure) {
        case 'error':
          return answer(injectedError(hit.fault.status));
        case 'hang':
          return (await hit.hold(gone)) ? answer() : undefined;
        case 'hang-reply':
          return answer().then(async (response) => ((await hit.hold(gone)) ? response : undefined));
        case 'close-reply':
          return answer().then(() => undefined);
        case 'alter-reply':
          return answer().then((response) => alteredResponse(response, hit.fault.field ?? ''));
        default:
          return undefined;
      }
    },
  };
}

type Running = ReturnType<typeof start>;

function start(fault: StubFault) {
  const held = new Set<() => void>();
  const hosts = new Map<string, { busy: number; readonly queue: (() => void)[] }>();
  let [affected, delayed, isOver] = [0, 0, false];
  return {
    fault,
    isFull: (): boolean => held.size + delayed >= maxWaiting,
    decide() {
      const failure = fault.failure();
      if ((failure ?? fault.delay) !== undefined) affected++;
      return failure;
    },
    async delay(host: string): Promise<void> {
      if (fault.delay === undefined || isOver) return;
      const workers = hosts.get(host) ?? { busy: 0, queue: [] };
      hosts.set(host, workers);
      delayed++;
      if (workers.busy++ >= fault.capacity) await new Promise<void>((resolve) => workers.queue.push(resolve));
      if (!isOver) await fault.delay();
      delayed--;
      workers.busy--;
      workers.queue.shift()?.();
    },
    /** Resolves to whether the caller has waited until the end of the fault. */
    hold: (gone: Promise<void>): Promise<boolean> =>
      new Promise((resolve) => {
        const release = (): void => resolve(true);
        if (isOver) return release();
        held.add(release);
        void gone.then(() => {
          held.delete(release);
          resolve(false);
        });
      }),
    end(): number {
      isOver = true;
      for (const release of [...held, ...[...hosts.values()].flatMap(({ queue }) => queue.splice(0))]) release();
      return affected;
    },
  };
}
