/** What `clientProgram` makes of a program with a `container`: a client for workloads, and what a contract and a service need of it. */
import type { ClientContainer, ProgramClient, RunningClientProgram } from '#harness/core/client-program/model';
import { milliseconds } from '#harness/core/model/define';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { ClientFactory, Connection } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import { assert, type Refusal } from '#harness/core/util/errors';
import { hookAction, hookTimeout } from '../hooks.ts';
import { isObject } from '../json.ts';
import { mistake, preview, refuseUnknownKeys } from '../mistakes.ts';

const containerKeys = [
  'image',
  'pull',
  'platform',
  'mounts',
  'environment',
  'user',
  'workingFolder',
  'memory',
  'cpus',
  'pids',
] as const;
const statusFields = ['leads', 'progress'] as const;

/** The options of a client program that runs inside the run. */
export interface ContainedProgramOptions {
  /** Where the program comes from. It runs in this container on the run's network, or as a Linux program in the simulator. */
  readonly container: Pick<SystemContainer, (typeof containerKeys)[number]>;
  /** The port of the nodes to connect to. Default: the first of each node. */
  readonly port?: number;
  /** The time that the program gets for an operation, in ms. Default: that of the contract, or 5,000 in a workload. */
  readonly timeoutMs?: number;
  /** The optional operations of its contract that it performs, such as `['cas', 'watch']`. */
  readonly operations?: readonly string[];
  /** The hooks that it performs, such as `['transfer', 'maintain.compact']`. */
  readonly hooks?: readonly string[];
  /** What it tells in response to the action `status`, in place of the service's `inspect`, `leads` and `progress`. */
  readonly status?: readonly ('leads' | 'progress')[];
}

/** The options with their defaults, and the container in full. */
export interface ProgramDefinition
  extends ClientContainer,
    Pick<ContainedProgramOptions, 'timeoutMs'>,
    Required<Pick<ContainedProgramOptions, 'operations' | 'hooks' | 'status'>> {}

/** A client program that runs inside the run. Give it to a workload in `clients`, or to a contract as its `client`. */
export type ContainedProgram = ClientFactory & { readonly definition: ProgramDefinition };

export const definitionOf = (client: unknown): ProgramDefinition | undefined =>
  typeof client === 'function' ? (client as Partial<ContainedProgram>).definition : undefined;

export function runningProgram({ stack }: Connection): RunningClientProgram {
  assert(stack?.clientProgram !== undefined, 'the run has no client program');
  return stack.clientProgram;
}

/** Ends the run because of a result with the wrong shape, which a checker could take for a bug of the service. */
export const refuseOutput = (connection: Connection, problem: string): Refusal =>
  runningProgram(connection).refuse(
    `has a result with the wrong shape: ${problem}`,
    'Correct its `output`. If the service has sent that, break an assertion in the client, or respond with `info`.',
  );

const defaultTimeoutMs = 5000;
const owner = '`clientProgram` with `container`';

/** @throws HarnessError if an option is unknown or invalid */
export function containedProgram(command: readonly string[], options: ContainedProgramOptions): ContainedProgram {
  validate(command, options);
  const { container, operations = [], hooks = [], status = [], ...others } = options;
  const definition: ProgramDefinition = {
    ...others,
    operations,
    hooks,
    status,
    container: {
      ...container,
      entrypoint: command.slice(0, 1),
      command: command.slice(1),
      ports: [],
      stdinOpen: true,
      healthCheck: { command: [], disabled: true },
    },
  };
  return Object.assign(workloadClient(definition), { definition });
}

function validate(command: readonly string[], options: ContainedProgramOptions): void {
  const { container, status = [] } = options;
  if (!isListOfText(command) || command.length === 0)
    throw mistake(`\`clientProgram\` needs a list of words, not ${preview(command)}.`, "Write `['/app/client']`.");
  refuseUnknownKeys(owner, options, ['container', 'port', 'timeoutMs', 'operations', 'hooks', 'status']);
  if (!isObject(container) || typeof container.image !== 'string')
    throw mistake(
      'The `container` of `clientProgram` needs an `image`.',
      "Add one, such as `image: 'debian:stable-slim'`.",
    );
  refuseUnknownKeys('The `container` of `clientProgram`', container, containerKeys);
  for (const key of ['operations', 'hooks', 'status'] as const) {
    if (isListOfText(options[key] ?? [])) continue;
    throw mistake(`\`${key}\` of ${owner} needs a list of names, not ${preview(options[key])}.`, 'Put them in `[…]`.');
  }
  if (status.length > 0 && !(status.includes('leads') && status.every((field) => statusFields.includes(field))))
    throw mistake(`\`status\` of ${owner} is ${preview(status)}.`, "Write `['leads']` or `['leads', 'progress']`.");
}

const isListOfText = (value: unknown): boolean => Array.isArray(value) && value.every((one) => typeof one === 'string');

function workloadClient({ hooks, timeoutMs = defaultTimeoutMs }: ProgramDefinition): ClientFactory {
  const hookByAction = new Map(hooks.map((name) => [hookAction(name), name]));
  return (connection) => {
    const program = runningProgram(connection);
    const clients = new Map<NodeId, ProgramClient>();
    return {
      async invoke({ action, key = null, input, node = connection.node }, done) {
        const hook = hookByAction.get(action);
        if (hook !== undefined) return done(await program.ask(node, { action: hook, key, input }, hookTimeout));
        const client = clients.get(node) ?? program.open(node);
        clients.set(node, client);
        const completion = await client.invoke({ action, key, input }, milliseconds(timeoutMs));
        if (completion.type === 'info') {
          client.close();
          clients.delete(node);
        }
        done(completion);
      },
      close() {
        for (const client of clients.values()) client.close();
      },
    };
  };
}
