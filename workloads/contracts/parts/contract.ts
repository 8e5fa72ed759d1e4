/** Turns a contract's definition and a user's options into the patterns of a service. */

import { z } from 'zod';
import { nothing } from '#harness/core/generators/generators';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { ClientFactory, Pattern, Workload } from '#harness/core/model/target';
import { defined } from '#harness/core/util/defined';
import { type ContainedProgram, definitionOf } from '#harness/service/client-program/definition';
import type { Contract, ContractTests } from '#harness/service/contracts/contract';
import type { HttpClient } from '#harness/service/http/client';
import { type HttpOptions, sessionOptions } from '#harness/service/http/session';
import { isObject } from '#harness/service/json';
import { mistake, preview, refuseUnknownKeys } from '#harness/service/mistakes';
import { scenarioOf } from './assembly/scenario.ts';
import { storeOf } from './assembly/store.ts';
import type { WithHooks } from './client.ts';
import type { ContractDefinition, FunctionRule, Given, PatternDefinition, Plan } from './definition.ts';
import { functionNameOf } from './definition.ts';
import { moduleNeedsOf, optionsOfModule } from './modules/functions.ts';
import { clientsOf, type UserFunction } from './perform.ts';
import { asWritten, duration, hashesOf, readPromises } from './promises.ts';
import { functionsOfProgram, type ProgramFunction } from './sessions/program.ts';
import { type InSession, sessionFunctions, sessionsOf } from './sessions/sessions.ts';

/** The options of a contract that a `module` can implement. Such a service has no `client`. */
export type WithOptionalClient<Options extends { readonly client: object }> = Omit<Options, 'client'> &
  Partial<Pick<Options, 'client'>>;

/** The options of a contract, whose `client` may also be a program. */
export type WithProgram<Options extends { readonly client?: object }> =
  Options | (Omit<Options, 'client'> & { readonly client: Pick<ContainedProgram, 'definition'> });

type Functions = { readonly client?: object } & WithHooks<object>;

const hookSettings = z.object({ hookTimeout: duration.optional() });

/** @throws HarnessError that names a promise, an operation or a hook that is missing, unknown or invalid */
export function contractOf<Promises extends Readonly<Record<string, unknown>>>(
  definition: ContractDefinition<Promises>,
  options: Functions,
  functionName = functionNameOf(definition.mechanism),
): Contract {
  const { mechanism, hooks } = definition;
  const owner = `\`${functionName}\``;
  refuseUnknownKeys(owner, options, [
    ...Object.keys(definition.promises.shape),
    'client',
    ...(hooks ? ['hooks', 'hookTimeout'] : []),
  ]);
  const promises = readPromises(owner, definition.promises, { ...options });
  const { hookTimeout = seconds(30) } = readPromises(owner, hookSettings, { ...options });
  const awaitsModule = definition.module !== undefined && options.client === undefined;
  const written = awaitsModule ? undefined : clientOf(owner, definition, options);
  return {
    mechanism,
    promises,
    ...defined({ module: moduleNeedsOf(definition, promises), clientProgram: definitionOf(options.client) }),
    testsFor(service) {
      const { moduleExports } = service;
      if (moduleExports !== undefined && (options.client ?? options.hooks) !== undefined) {
        throw mistake(
          `${owner} takes neither \`client\` nor \`hooks\` if its service is a \`module\`.`,
          'Export those functions from the module instead.',
        );
      }
      const source = moduleExports === undefined ? options : optionsOfModule(definition, moduleExports);
      const { functions, inSession, httpOptions } = written ?? clientOf(owner, definition, source);
      const http: HttpOptions = { timeoutMs: definition.timeout(promises) / 1e6, ...service.http, ...httpOptions };
      const settings = sessionOptions('`http`', http);
      const has = (name: string): boolean => functions.has(name);
      const maintenance = [...functions].filter(([, rule]) => rule.mayBeSeveral).map(([name]) => name);
      const given = { promises, service, has, maintenance, hookTimeout, timeout: milliseconds(settings.timeoutMs) };
      definition.validate?.(given, functionName);
      if (service.tolerates?.length && definition.patterns.some((pattern) => 'hasSequences' in pattern))
        throw mistake(`\`tolerates\` has no effect on ${owner}, which gets no rounds of faults.`, 'Remove it.');
      const hasOwnTimeout = (httpOptions.timeoutMs ?? service.http?.timeoutMs) !== undefined;
      const simulatedWait = hasOwnTimeout ? 0 : (definition.simulatedWait?.(service) ?? 0);
      const clientFor = clientsOf(functions, inSession, settings, hookTimeout, simulatedWait);
      return testsOf(definition, given, clientFor, asWritten(options, Object.keys(definition.promises.shape)));
    },
  };
}

function clientOf<Promises>(
  owner: string,
  { operations, hooks }: ContractDefinition<Promises>,
  options: Functions,
): {
  readonly functions: ReadonlyMap<string, UserFunction | ProgramFunction>;
  readonly inSession: InSession | undefined;
  readonly httpOptions: HttpOptions;
} {
  const ownHooks = functionsOf(owner, 'hooks', options.hooks ?? {}, hooks ?? {});
  const program = definitionOf(options.client);
  if (program !== undefined) {
    const ofProgram = functionsOfProgram(owner, { operations, ...defined({ hooks }) }, program);
    const [both] = ownHooks.find(([name]) => ofProgram.has(name)) ?? [];
    if (both !== undefined)
      throw mistake(`${owner} and its \`clientProgram\` both have the hook \`${both}\`.`, 'Remove one of them.');
    const httpOptions = defined({ timeoutMs: program.timeoutMs });
    return { functions: new Map([...ofProgram, ...ownHooks]), inSession: undefined, httpOptions };
  }
  const client = (options.client as Partial<HttpClient> | undefined)?.given ?? { actions: options.client, options: {} };
  const functions = new Map([...functionsOf(owner, 'client', client.actions ?? {}, operations), ...ownHooks]);
  return { functions, inSession: sessionsOf(owner, client.actions ?? {}), httpOptions: client.options };
}

function functionsOf(
  owner: string,
  field: 'client' | 'hooks',
  given: object,
  rules: Readonly<Record<string, FunctionRule>>,
): (readonly [string, UserFunction])[] {
  const names = Object.keys(rules);
  if (typeof given === 'function' && 'programOptions' in given) {
    throw mistake(
      `${owner} takes no \`clientProgram\` that runs on the host.`,
      "Give it a container, as in `clientProgram(['/client'], { container: { image: 'my-client' } })`.",
    );
  }
  if (typeof given === 'function') {
    throw mistake(`${owner} needs an object as \`${field}\`.`, `Write \`${field}: { ${names.join(', ')} }\`.`);
  }
  const isHook = field === 'hooks';
  refuseUnknownKeys(`\`${field}\` of ${owner}`, given, isHook ? names : [...names, ...sessionFunctions]);
  return Object.entries(rules).flatMap(([name, rule]) => {
    const perform: unknown = Reflect.get(given, name);
    if (typeof perform === 'function') return [[name, { ...rule, isHook, perform: perform.bind(given) }] as const];
    if (rule.mayBeSeveral && isObject(perform) && Object.keys(perform).length > 0) {
      const named = Object.fromEntries(Object.entries(perform).map(([key, one]) => [`${name}.${key}`, one ?? null]));
      return functionsOf(owner, field, named, Object.fromEntries(Object.keys(named).map((key) => [key, rule])));
    }
    if (perform === undefined && (isHook || rule.isOptional)) return [];
    const wanted = rule.mayBeSeveral && !name.includes('.') ? 'a function, or an object of functions,' : 'a function';
    throw mistake(
      `${owner} needs ${wanted} as \`${field}.${name}\`${perform === undefined ? '' : `, not ${preview(perform)}`}.`,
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

function testsOf<Promises extends object>(
  definition: ContractDefinition<Promises>,
  given: Given<Promises>,
  clientFor: (adapt: Plan['adapt']) => ClientFactory,
  promises: Readonly<Record<string, unknown>>,
): ContractTests {
  const { mechanism, patterns } = definition;
  const { service } = given;
  const workloads: Workload[] = [];
  const clients: Record<string, ClientFactory> = {};
  /** A target has one client for each workload, and each scenario may adapt its own. */
  const register = (scenario: string, { workload = noLoad, adapt }: Pick<Plan, 'workload' | 'adapt'>): string => {
    const name = `${service.name}/${mechanism}/${scenario}`;
    workloads.push({ ...workload, name });
    clients[name] = clientFor(adapt);
    return name;
  };
  const promiseHashes = hashesOf(given.promises);
  const patternOf = (pattern: PatternDefinition<Promises>): Pattern => {
    const { id, title, card } = pattern;
    const common = { id: id.slice(mechanism.length + 1), title, card, worlds: service.worlds };
    if ('notCheckable' in pattern) {
      return { ...common, contract: { mechanism, symptoms: [], skipped: [], notCheckable: pattern.notCheckable } };
    }
    const skipped = pattern.scenarios.flatMap(({ name, needs = [] }) => {
      const unmet = needs.filter(({ isMet, isForRealTime }) => !isForRealTime && !isMet(given));
      if (unmet.length === 0) return [];
      const because = `needs ${unmet.map(({ text }) => text).join(' and ')}`;
      const promise = unmet.length === 1 ? unmet[0]?.promise : undefined;
      return [{ name, because, ...defined({ promise }) }];
    });
    const controls = pattern.scenarios
      .filter(({ name }) => !skipped.some((other) => other.name === name))
      .map(({ name, about, needs = [], plan }) => {
        const planned = plan(given);
        const realTimeNeed = needs.find(({ isMet }) => !isMet(given))?.text;
        return { name, about, scenario: scenarioOf(definition, given, planned, register(name, planned), realTimeNeed) };
      });
    return {
      ...common,
      controls,
      contract: { mechanism, symptoms: pattern.symptoms, skipped, promiseHashes, promises },
    };
  };
  const tests = { patterns: patterns.map(patternOf), workloads, clients };
  const plan = definition.store?.(given);
  return plan === undefined
    ? tests
    : { ...tests, store: storeOf(definition, given, plan, register('crash-states', plan)) };
}
