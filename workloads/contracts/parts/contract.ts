/** Turns a contract's definition and a user's options into the patterns of a service. */
import { z } from 'zod';
import { nothing } from '../../../harness/core/generators/generators.ts';
import { situation } from '../../../harness/core/measure/situation.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { ClientFactory, FailurePattern, Scenario, Workload } from '../../../harness/core/model/target.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import type { Contract, ContractService, ContractTests } from '../../../harness/service/contracts/contract.ts';
import type { HttpClient } from '../../../harness/service/http-client.ts';
import { type HttpOptions, sessionOptions } from '../../../harness/service/http-session.ts';
import { mistake, preview, refuseUnknownKeys } from '../../../harness/service/mistakes.ts';
import { clientsOf, type UserFunction, usableResults, type WithHooks } from './client.ts';
import type { ContractDefinition, FunctionRule, Given, PatternDefinition, Plan } from './definition.ts';
import { duration, readPromises } from './promises.ts';

const hookSettings = z.object({ hookTimeout: duration.optional() });

/** `rate-limit` is `rateLimit`. */
export const functionNameOf = (mechanism: string): string =>
  mechanism.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());

/** @throws HarnessError that names a promise, an operation or a hook that is missing, unknown or invalid */
export function contractOf<Promises extends Readonly<Record<string, unknown>>>(
  definition: ContractDefinition<Promises>,
  options: { readonly client: object } & WithHooks<object>,
): Contract {
  const { mechanism, operations, hooks } = definition;
  const owner = `\`${functionNameOf(mechanism)}\``;
  refuseUnknownKeys(owner, options, [
    ...Object.keys(definition.promises.shape),
    'client',
    ...(hooks ? ['hooks', 'hookTimeout'] : []),
  ]);
  const promises = readPromises(owner, definition.promises, { ...options });
  const { hookTimeout = seconds(30) } = readPromises(owner, hookSettings, { ...options });
  const client = (options.client as Partial<HttpClient> | undefined)?.given ?? { actions: options.client, options: {} };
  const functions = new Map([
    ...functionsOf(owner, 'client', client.actions ?? {}, operations),
    ...functionsOf(owner, 'hooks', options.hooks ?? {}, hooks ?? {}),
  ]);
  return {
    mechanism,
    promises,
    testsFor(service) {
      const http: HttpOptions = { timeoutMs: definition.timeout(promises) / 1e6, ...service.http, ...client.options };
      const settings = sessionOptions('`http`', http);
      const has = (name: string): boolean => functions.has(name);
      const given = { promises, service, has, hookTimeout, timeout: milliseconds(settings.timeoutMs) };
      definition.validate?.(given);
      return testsOf(definition, given, clientsOf(functions, settings, hookTimeout));
    },
  };
}

function functionsOf(
  owner: string,
  field: 'client' | 'hooks',
  given: object,
  rules: Readonly<Record<string, FunctionRule>>,
): (readonly [string, UserFunction])[] {
  const names = Object.keys(rules);
  if (typeof given === 'function') {
    throw mistake(`${owner} needs an object as \`${field}\`.`, `Write \`${field}: { ${names.join(', ')} }\`.`);
  }
  refuseUnknownKeys(`\`${field}\` of ${owner}`, given, names);
  const isHook = field === 'hooks';
  return Object.entries(rules).flatMap(([name, rule]) => {
    const perform: unknown = Reflect.get(given, name);
    if (typeof perform === 'function') return [[name, { ...rule, isHook, perform: perform.bind(given) }] as const];
    if (perform === undefined && (isHook || rule.isOptional)) return [];
    throw mistake(
      `${owner} needs a function as \`${field}.${name}\`${perform === undefined ? '' : `, not ${preview(perform)}`}.`,
      `Write an async function that ${rule.returns === undefined ? 'sends the request' : `returns ${rule.returns.description}`}.`,
    );
  });
}

const noLoad: Workload = {
  name: 'steps',
  about: "Sends nothing beside the scenario's steps.",
  generator: () => nothing,
  checkers: () => [],
};

function testsOf<Promises>(
  { mechanism, patterns }: ContractDefinition<Promises>,
  given: Given<Promises>,
  clientFor: (adapt: Plan['adapt']) => ClientFactory,
): ContractTests {
  const { service } = given;
  const workloads: Workload[] = [];
  const clients: Record<string, ClientFactory> = {};
  /** A target has one client for each workload, and each scenario may adapt its own. */
  const register = (scenario: string, { workload = noLoad, adapt }: Plan): string => {
    const name = `${service.name}/${mechanism}/${scenario}`;
    workloads.push({ ...workload, name });
    clients[name] = clientFor(adapt);
    return name;
  };
  const patternOf = (pattern: PatternDefinition<Promises>): FailurePattern => {
    const { id, title, card } = pattern;
    const common = { id: id.slice(mechanism.length + 1), title, card, worlds: service.worlds, flaws: [] };
    if ('notCheckable' in pattern) {
      return { ...common, contract: { mechanism, symptoms: [], skipped: [], notCheckable: pattern.notCheckable } };
    }
    const skipped = pattern.scenarios.flatMap(({ name, needs = [] }) => {
      const unmet = needs.filter(({ isMet }) => !isMet(given)).map(({ text }) => text);
      return unmet.length === 0 ? [] : [{ name, because: `needs ${unmet.join(' and ')}` }];
    });
    const controls = pattern.scenarios
      .filter(({ name }) => !skipped.some((other) => other.name === name))
      .map(({ name, about, plan }) => {
        const planned = plan(given);
        return { name, about, scenario: scenarioOf(planned, register(name, planned), service, mechanism) };
      });
    return { ...common, controls, contract: { mechanism, symptoms: pattern.symptoms, skipped } };
  };
  return { patterns: patterns.map(patternOf), workloads, clients };
}

/** These two hold calls back, so another contract's steps may not get their load through. */
function situationBeside({ contracts }: ContractService, own: string): Checker {
  const other = contracts.find(({ mechanism }) => mechanism !== own && ['rate-limit', 'batch'].includes(mechanism));
  if (other === undefined) return situation;
  const hint = `\`${functionNameOf(other.mechanism)}\` may have held back the calls: test \`${functionNameOf(own)}\` in a second service that has it turned off`;
  return {
    ...situation,
    check(history) {
      const verdict = situation.check(history);
      return verdict.valid === 'unknown' ? { ...verdict, summary: `${verdict.summary}. ${hint}` } : verdict;
    },
  };
}

function scenarioOf(plan: Plan, workload: string, service: ContractService, mechanism: string): Scenario {
  const { scenario: own, hasLeads } = service;
  const { workload: load, adapt: _, nemeses = [], steps, checkers = [], acceptedCrashes = [], ...tuning } = plan;
  return {
    concurrency: 1,
    rate: 1,
    settle: 0,
    observeEvery: hasLeads ? milliseconds(100) : seconds(1),
    recoverWithin: own.recoverWithin ?? Math.max(seconds(60), plan.duration),
    failover: true,
    // Steps that send every operation say themselves which ones had to succeed.
    ...(load === undefined && { leastSuccess: 0 }),
    ...tuning,
    duration: Math.ceil(plan.duration),
    workload,
    faults: [],
    steps: { nemeses, run: steps },
    checkers: [situationBeside(service, mechanism), usableResults, ...checkers, ...own.checkers],
    acceptedCrashes: [...acceptedCrashes, ...(own.acceptedCrashes ?? [])],
  };
}
