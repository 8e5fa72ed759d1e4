/** Turns the `module` of a service into one of its `programs`. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { hostsNamed } from '../../core/faults/topology.ts';
import type { ServiceProgram } from '../../core/model/stack/service-program.ts';
import type { ResolvedStub } from '../../core/model/stack/stub.ts';
import { type Contract, contractsOf, type ModuleNeeds } from '../contracts/contract.ts';
import { isObject } from '../json.ts';
import { mistake, preview, refuseUnknownKeys } from '../mistakes.ts';
import { absolute, isPath, type ServicePrograms } from '../programs.ts';
import type { Service } from '../service.ts';
import { resolveStubs } from '../stubs/stubs.ts';
import { declaredExports } from './declared-exports.ts';
import { modulePort, type StubRouteOfHost } from './protocol.ts';

/** A `module` with the options of a program. */
export interface ServiceModule
  extends Pick<ServiceProgram, 'environment' | 'workingFolder' | 'addons' | 'replicas' | 'after' | 'restart'> {
  /** The file that exports the operations. A string is relative to the working directory. */
  readonly entry: string | URL;
}

export interface ExpectedExports {
  readonly file: string;
  /** All operations and hooks of its contracts. */
  readonly known: readonly string[];
  /** Those that the scenarios call. */
  readonly used: readonly string[];
}

interface ResolvedModule extends ExpectedExports {
  /** The same service, in terms of `programs`. */
  readonly service: Service;
}

const optionKeys = ['entry', 'environment', 'workingFolder', 'addons', 'replicas', 'after', 'restart'];
/** These describe a server of the user's, or send requests to one. */
const serverKeys = ['container', 'actions', 'suite', 'clients', 'setup', 'health', 'ready'] as const;

/** @throws HarnessError if the module is missing, or does not fit the rest of the service */
export function resolveModule(service: Service): ResolvedModule | undefined {
  if (service.module === undefined) return undefined;
  const serverKey = serverKeys.find((key) => service[key] !== undefined);
  if (serverKey !== undefined) {
    throw mistake(`\`module\` cannot be combined with \`${serverKey}\`.`, 'Remove one of them.');
  }
  const needs = contractsOf(service.implements).map(needsOf);
  if (needs.length === 0) {
    throw mistake('`module` needs `implements`.', 'Add a contract, such as `implements: rateLimit({ … })`.');
  }
  const options = optionsOf(service.module);
  const file = absolute(options.entry);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) {
    throw mistake(`There is no module \`${file}\`.`, 'Give the path of a file, with its extension, as `module`.');
  }
  const routes = routesOf(needs, resolveStubs(service.stubs ?? {}));
  const program: ServiceProgram = {
    workingFolder: packageFolderOf(file),
    ...options,
    entry: new URL(`./program/main.${import.meta.url.endsWith('.ts') ? 'ts' : 'js'}`, import.meta.url),
    args: [file, JSON.stringify(routes)],
    ports: [modulePort],
  };
  const { programs = {}, clientNodes = ['module'] } = service;
  const declared = declaredExports(file);
  const required = needs.flatMap((one) => one.required);
  const optional = needs.flatMap((one) => one.optional);
  return {
    file,
    known: [...new Set([...required, ...optional])],
    used: [...required, ...optional.filter((name) => declared.includes(name))],
    service: {
      ...service,
      clientNodes,
      programs: (variant) => beside(typeof programs === 'function' ? programs(variant) : programs, program),
    },
  };
}

function needsOf({ mechanism, module }: Contract): ModuleNeeds {
  if (module !== undefined) return module;
  throw mistake(
    `A \`module\` cannot implement ${mechanism}.`,
    'Start its server with `programs`, and give the contract a `client`.',
  );
}

function optionsOf(given: NonNullable<Service['module']>): ServiceModule {
  if (isPath(given)) return { entry: given };
  if (!isObject(given) || !isPath(given.entry)) {
    throw mistake(
      `\`module\` needs the path of a file, not ${preview(given)}.`,
      "Write `module: './limiter.ts'`. Do not import the file: the simulator loads it for each run.",
    );
  }
  refuseUnknownKeys('`module`', given, optionKeys);
  return given;
}

function beside(others: ServicePrograms, program: ServiceProgram): ServicePrograms {
  if (Object.hasOwn(others, 'module')) {
    throw mistake('`programs` has `module`, which is the name of the node that runs the module.', 'Rename it.');
  }
  return { module: { after: Object.keys(others), ...program }, ...others };
}

/** A dependency without a route stands for the first route of its stub. Several contracts may name the same one. */
function routesOf(needs: readonly ModuleNeeds[], stubs: readonly ResolvedStub[]): StubRouteOfHost[] {
  const found = new Map<string, StubRouteOfHost>();
  for (const dependency of needs.flatMap(({ dependencies }) => dependencies)) {
    for (const { host, routes } of stubs.filter(({ host }) => hostsNamed(dependency.target, [host]).length > 0)) {
      const route = dependency.route ?? (routes[0] as string);
      found.set(`${host} ${route}`, { host, route });
    }
  }
  return [...found.values()];
}

function packageFolderOf(file: string): string {
  for (let folder = dirname(file); folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, 'package.json'))) return folder;
  }
  return dirname(file);
}
