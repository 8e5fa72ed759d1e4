/** Modules that cannot be simulated. Many packages import them without using them, so only a call is refused. */
import { EventEmitter } from 'node:events';
import type { Factory, NodeProcess } from '../process.ts';
import { refusingFunction } from '../replace.ts';

export const createCluster: Factory = (owner) =>
  Object.assign(new EventEmitter(), {
    isPrimary: true,
    isMaster: true,
    isWorker: false,
    workers: {},
    settings: {},
    setupPrimary() {},
    setupMaster() {},
    fork: refusingFunction(owner, 'cluster.fork', "Use the worker's file as the entry, and give the service replicas."),
  });

const generalAdvice = 'Turn off the feature that needs it, or run on containers.';

export const createInspector: Factory = (owner) => ({
  url: () => undefined,
  close() {},
  open: refusingFunction(owner, 'inspector.open', generalAdvice),
  Session: refusingFunction(owner, 'inspector.Session', generalAdvice),
});

/** Does not load the real module to learn its exports, because loading some of them, such as `domain`, has side effects. */
export const unknownModule = (owner: NodeProcess, name: string): object =>
  new Proxy(
    {},
    {
      get: (_, key) =>
        typeof key === 'symbol' || ['__esModule', 'then', 'active'].includes(key)
          ? undefined
          : refusingFunction(owner, `${name}.${key}`, generalAdvice),
    },
  );
