/** For mechanisms that stand between a client and a dependency: names a stub, reads its requests, and makes it fail. */

import { z } from 'zod';
import { hostsNamed } from '#harness/core/faults/topology';
import { type StubExchange, stubExchangesOf, wasServed } from '#harness/core/measure/stub-traffic';
import { seconds } from '#harness/core/model/define';
import type { InjectedFault, StepControls } from '#harness/core/model/steps';
import type { History, Invocation, JsonObject, Nanos, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { countWhile } from '#harness/core/util/sorted';
import type { ContractService } from '#harness/service/contracts/contract';
import { mistake, suggestion } from '#harness/service/mistakes';
import { endOf } from '../history.ts';
import { remembered } from '../remembered.ts';
import { tryOut } from '../try-out.ts';

/** A stub or a group of them, or one of their routes. These are options of the nemesis `dependency`. */
export type Dependency = { readonly target: string; readonly route?: string };

export const dependency = z
  .string()
  .regex(/^\S+( \S+ \S+)?$/)
  .transform((text): Dependency => {
    const [target = '', route] = text.split(/ (.*)/);
    return route === undefined ? { target } : { target, route };
  })
  .describe("the host of a stub, such as 'pay.example', or its host and a route: 'pay.example POST /charges'");

export const nameOf = ({ target, route }: Dependency): string => (route === undefined ? target : `${target} ${route}`);

/** The stubs that the field names. @throws HarnessError if there are none */
export function stubsOf(
  { stubs }: ContractService,
  field: string,
  { target, route }: Dependency,
): ContractService['stubs'] {
  const named = stubs.filter(({ host }) => hostsNamed(target, [host]).length > 0);
  const routes = named[0]?.routes;
  if (routes === undefined) {
    throw mistake(
      `\`${field}\` is \`${target}\`, which has no stub.`,
      `Add one to the service, such as \`stubs: { '${target}': { as: 'sink' } }\`.`,
    );
  }
  if (route === undefined || routes.includes(route)) return named;
  throw mistake(
    `\`${field}\` names the route \`${route}\`, which the stub for \`${target}\` lacks.`,
    suggestion(route, routes),
  );
}

/** Takes the number of events too, because the history of a running test grows. */
const allExchangesOf = remembered<readonly StubExchange[], number>(stubExchangesOf);

/** The requests that the dependency has received, in order of arrival. */
export function requestsTo(history: History, { target, route }: Dependency, since: Nanos = 0): readonly StubExchange[] {
  const { events } = history;
  const first = countWhile(events, ({ at }) => at < since);
  const exchanges =
    first === 0 ? allExchangesOf(history, events.length) : stubExchangesOf({ events: events.slice(first) });
  return exchanges.filter(
    (one) => hostsNamed(target, [one.host]).length > 0 && (route === undefined || one.route === route),
  );
}

/** How many of the requests, which are in order of arrival, came before that time. */
export const countBefore = (requests: readonly StubExchange[], time: Nanos): number =>
  countWhile(requests, ({ startedAt }) => startedAt < time);

/** Those that arrived while the operation was open. They are its own if no other was open, so no header is needed. */
export const requestsDuring = (requests: readonly StubExchange[], operation: Operation): readonly StubExchange[] =>
  requests.slice(countBefore(requests, operation.calledAt), countBefore(requests, endOf(operation) + 1));

function met({ faults }: History, { startedAt, failure: recorded }: StubExchange, failure: string): boolean {
  if (recorded !== undefined) return recorded === failure;
  return faults.some(
    ({ from, until, options }) =>
      options.failure === failure && from <= startedAt && (until === undefined || startedAt <= until),
  );
}

/** Whether it arrived while the stub held requests back, before their effect. */
export const wasHeld = (history: History, request: StubExchange): boolean => met(history, request, 'hang');

/** Whether it took effect, even if its answer was lost. */
export const wasTaken = (history: History, request: StubExchange): boolean =>
  typeof request.outcome === 'number'
    ? wasServed(request)
    : !wasHeld(history, request) && !met(history, request, 'close');

/** @param options those of the nemesis `dependency`. Default: HTTP 503 for every request. */
export const degrade = (
  { inject }: StepControls,
  which: Dependency,
  options: JsonObject = {},
): Promise<InjectedFault> => inject('dependency', { ...which, ...options });

/** Sees the operation succeed, and reach the dependency. @param delay how long the mechanism may hold it back */
export async function tryThrough(
  controls: StepControls,
  which: Dependency,
  invocationOf: (attempt: number) => Invocation,
  delay: Nanos = 0,
): Promise<Operation> {
  const operation = await tryOut(controls, invocationOf);
  const request = await controls.within(
    seconds(5) + delay,
    () => requestsTo(controls.soFar(), which, operation.calledAt)[0],
  );
  if (request !== undefined) return operation;
  throw new Refusal(
    `The operation \`${operation.action}\` succeeded without a request to \`${nameOf(which)}\`.`,
    'Check that the service calls this host, on port 80, 443 or the `port` of the stub.',
  );
}

/** The promises of another contract of the service, such as the retries in front of a breaker. */
export const promisesOf = <Promises>({ contracts }: ContractService, mechanism: string): Promises | undefined =>
  contracts.find((contract) => contract.mechanism === mechanism)?.promises as Promises | undefined;
