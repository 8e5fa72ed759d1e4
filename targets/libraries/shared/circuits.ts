/** A circuit for each dependency, whichever library makes it: its states are told as our own breaker's are, and checked as those. */
import type { Environment } from '../../../harness/core/model/node.ts';
import type { Control } from '../../../harness/core/model/target.ts';
import type { JsonObject, NodeId } from '../../../harness/core/model/types.ts';
import type { BreakerState } from '../../mechanisms/circuit-breaker/breaker.ts';
import type { Guard, Request } from './caller.ts';
import { dependencySettings } from './nodes.ts';
import { illDependency } from './scenarios.ts';

export const circuitReference = {
  ...dependencySettings,
  callTimeoutMs: 400,
  resetMs: 1000,
  /** No longer than the reset time, or a circuit that has just closed opens on what was before. */
  windowMs: 1000,
  minimumVolume: 10,
} as const;

/** What the checks of our own breaker hold a library to. */
export const circuitFacts = (settings: JsonObject): JsonObject => ({
  ...settings,
  ...{ slowCallMs: circuitReference.callTimeoutMs, trialCalls: 1, rampFrom: 1 },
});

export const asOurBreaker: Control = {
  name: 'ill-dependency',
  about: 'what our own breaker goes through: a dependency that fails for seconds, and is well again',
  scenario: illDependency,
};

export interface Circuit {
  /** Makes a call by way of it. */
  run(request: Request): Promise<unknown>;
  /** How the library is asked to tell when it comes into each state. */
  readonly tells: Readonly<Record<BreakerState, (listener: () => void) => void>>;
}

export function circuitsOf(
  { nodes, roles, note }: Environment,
  create: () => Circuit,
): Pick<Guard, 'call' | 'about' | 'inspect'> {
  /** In which state a request was let through, and in which of the circuit's periods. */
  const admitted = new WeakMap<Request, { readonly state: BreakerState; readonly period: number }>();
  const circuitOf = (instance: NodeId) => {
    const now: { state: BreakerState; period: number } = { state: 'Closed', period: 0 };
    const { run, tells } = create();
    for (const to of ['Open', 'HalfOpen', 'Closed'] as const) {
      tells[to](() => {
        if (to === now.state) return;
        note('breaker', { instance, from: now.state, to });
        now.state = to;
        now.period++;
      });
    }
    return { now, run };
  };
  const circuits = new Map(
    nodes.filter((node) => roles[node] === 'dependency').map((instance) => [instance, circuitOf(instance)]),
  );
  return {
    call(request) {
      const circuit = circuits.get(request.to);
      if (circuit === undefined) return Promise.reject(new Error(`there is no ${request.to}`));
      const seen: Request = {
        to: request.to,
        send(signal, leftMs) {
          if (!admitted.has(request)) admitted.set(request, { ...circuit.now });
          return request.send(signal, leftMs);
        },
      };
      return circuit.run(seen);
    },
    about: (request) => admitted.get(request) ?? { state: circuits.get(request.to)?.now.state ?? 'Closed' },
    inspect: () => ({
      breakers: Object.fromEntries([...circuits].map(([instance, { now }]) => [instance, { ...now }])),
    }),
  };
}
