/** Reads the `programs` of a service. For a service without containers, they also describe its nodes. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ServiceProgram } from '../core/model/stack/service-program.ts';
import type { System, SystemContainer } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { isObject } from './json.ts';
import { mistake, preview, refuseUnknownKeys, suggestion } from './mistakes.ts';
import type { ServiceNodes } from './nodes.ts';

/** Programs by service name. A path is short for `{ entry: path }`. */
export type ServicePrograms = Readonly<Record<string, ServiceProgram | string | URL>>;

export type Programs = Readonly<Record<string, ServiceProgram>>;

interface Rule {
  readonly expected: string;
  accepts(value: unknown): boolean;
}

const isText = (value: unknown): boolean => typeof value === 'string';
export const isPath = (value: unknown): value is string | URL => isText(value) || value instanceof URL;
const isPositive = (value: unknown): boolean => Number.isInteger(value) && (value as number) > 0;
const path: Rule = { expected: 'a path or a file URL', accepts: isPath };
const texts: Rule = { expected: 'a list of strings', accepts: (value) => Array.isArray(value) && value.every(isText) };
const oneOf = (...values: readonly unknown[]): Rule => ({
  expected: values.map(preview).join(' or '),
  accepts: (value) => values.includes(value),
});

const rules: Readonly<Record<keyof ServiceProgram, Rule>> = {
  entry: path,
  server: oneOf('postgres', 'redis', 'linux'),
  args: texts,
  environment: {
    expected: 'an object of strings',
    accepts: (value) => isObject(value) && Object.values(value).every(isText),
  },
  workingFolder: path,
  addons: texts,
  ignore: texts,
  ports: { expected: 'a list of port numbers', accepts: (value) => Array.isArray(value) && value.every(isPositive) },
  replicas: { expected: 'a whole number above 0', accepts: isPositive },
  after: texts,
  once: oneOf(true, false),
  restart: oneOf('no', 'always', 'on-failure'),
};

/** With containers, their settings say these things for both worlds. */
const layoutKeys = ['ports', 'replicas', 'after', 'once', 'restart'] as const;

/** Expands the short form and makes paths absolute. @throws HarnessError for an invalid program */
export function resolvePrograms(programs: ServicePrograms, hasContainers: boolean): Programs {
  if (!isObject(programs)) {
    throw mistake(`\`programs\` must be an object, not ${preview(programs)}.`, "For example: { api: './api.js' }.");
  }
  const entries = Object.entries(programs).map(([name, given]) => {
    const program = isPath(given) ? { entry: given } : given;
    validate(`The program \`${name}\``, program, hasContainers);
    const [entry, workingFolder] = [program.entry, program.workingFolder].map((place) => place && absolute(place));
    return [name, { ...program, ...defined({ entry, workingFolder }) }];
  });
  return Object.fromEntries(entries);
}

export const absolute = (place: string | URL): string =>
  typeof place === 'string' ? resolve(place) : fileURLToPath(place);

function validate(owner: string, program: ServiceProgram, hasContainers: boolean): void {
  refuseUnknownKeys(owner, program, Object.keys(rules));
  for (const [key, value] of Object.entries(program)) {
    const { accepts, expected } = rules[key as keyof ServiceProgram];
    if (value !== undefined && !accepts(value)) {
      throw mistake(`${owner} has ${preview(value)} as \`${key}\`.`, `Give ${expected}.`);
    }
  }
  const nodeKey = (['entry', 'workingFolder', 'addons'] as const).find((key) => program[key] !== undefined);
  if (program.server !== undefined && nodeKey !== undefined) {
    throw mistake(`${owner} has both \`server\` and \`${nodeKey}\`.`, 'Remove one of them.');
  }
  const layoutKey = layoutKeys.find((key) => program[key] !== undefined);
  if (hasContainers && layoutKey !== undefined) {
    const hint = 'Remove it: the simulator takes this from the settings of the container.';
    throw mistake(`${owner} has \`${layoutKey}\`, which is only for a service without containers.`, hint);
  }
  if (!hasContainers && program.server === 'linux') {
    throw mistake(
      `${owner} has \`server: 'linux'\`, which runs the command of a container.`,
      'Add `container`, or a Compose file.',
    );
  }
  if (!hasContainers && (program.entry ?? program.server) === undefined) {
    throw mistake(`${owner} does not say what to run.`, "Add `entry: './main.js'` or `server: 'postgres'`.");
  }
}

const standardPorts = { postgres: 5432, redis: 6379 };
const restartPolicies = { no: undefined, always: { on: 'exit' }, 'on-failure': { on: 'failure' } } as const;

/** Describes the nodes of a service without containers, as `composeFile` does for one with them. */
export function layoutOfPrograms(
  programs: Programs,
): Required<Pick<ServiceNodes, 'describe' | 'replicas'> & Pick<System, 'container' | 'helpers'>> {
  const names = Object.keys(programs);
  if (names.length === 0) throw mistake('`programs` is empty.', "Add one, such as `api: './api.js'`.");
  const replicas = (name: string): readonly NodeId[] => {
    const program = Object.hasOwn(programs, name) ? programs[name] : undefined;
    if (program === undefined) throw mistake(`\`programs\` has no \`${name}\`.`, suggestion(name, names));
    const { replicas: count = 1 } = program;
    return count === 1 ? [name] : Array.from({ length: count }, (_, index) => `${name}-${index + 1}`);
  };
  const portsOf = ({ ports, server }: ServiceProgram): readonly number[] =>
    ports ?? (server === undefined || server === 'linux' ? [] : [standardPorts[server]]);
  const containers = new Map<NodeId, SystemContainer>();
  for (const [name, program] of Object.entries(programs)) {
    const { after = [], once, restart = 'no' } = program;
    for (const id of replicas(name)) {
      containers.set(id, {
        image: name,
        ports: portsOf(program),
        aliases: id === name ? [] : [name],
        after: after.flatMap(replicas),
        ...defined({ once, restart: restartPolicies[restart] }),
      });
    }
  }
  const services = Object.entries(programs).map(
    ([name, program]) => [name, { isJob: program.once === true, publishedPorts: portsOf(program) }] as const,
  );
  return {
    describe: () => Object.fromEntries(services),
    replicas: (name) => (containers.has(name) ? [name] : replicas(name)),
    container: (id) => containers.get(id) as SystemContainer,
    helpers: (nodes) => Object.fromEntries([...containers].filter(([id]) => !nodes.includes(id))),
  };
}
