/** Gives a service the status and the hooks that its client program provides. */
import { seconds } from '#harness/core/model/define';
import type { PlainConnection, StatusHook } from '#harness/core/model/stack/plain-status';
import type { System } from '#harness/core/model/target';
import type { Json, JsonObject } from '#harness/core/model/types';
import { contractsOf } from '../contracts/contract.ts';
import { hookOfClient } from '../hooks.ts';
import { isObject } from '../json.ts';
import { mistake, preview } from '../mistakes.ts';
import type { Service } from '../service.ts';
import { definitionOf, type ProgramDefinition } from './definition.ts';

type Inspect = NonNullable<System['inspect']>;

/** @throws HarnessError if the service has several */
export function clientProgramOf(service: Service): ProgramDefinition | undefined {
  const ofContracts = contractsOf(service.implements).map(({ clientProgram }) => clientProgram);
  const ofWorkloads = Object.values(service.clients ?? {}).map(definitionOf);
  const [program, other] = new Set([...ofContracts, ...ofWorkloads].filter((one) => one !== undefined));
  if (other !== undefined) {
    throw mistake(
      `\`${service.name}\` has more than one \`clientProgram\` with a \`container\`.`,
      'Create one, and give it to each contract and workload.',
    );
  }
  if (program?.operations[0] !== undefined && !ofContracts.includes(program))
    throw mistake('`operations` of `clientProgram` apply only to a contract.', 'Remove them.');
  return program;
}

/** @throws HarnessError if the service and its program both provide something */
export function withClientProgram(service: Service, program: ProgramDefinition | undefined): Service {
  return program === undefined ? service : { ...service, ...statusOf(service, program), ...hooksOf(service, program) };
}

function hooksOf({ clients = {}, hooks = {} }: Service, program: ProgramDefinition): Pick<Service, 'hooks'> {
  const usesIt = Object.values(clients).map((client) => definitionOf(client) === program);
  if (program.hooks.length === 0 || !usesIt.includes(true)) return {};
  if (usesIt.includes(false))
    throw mistake(
      'The `hooks` of `clientProgram` need it as the client of each workload.',
      "Use the service's `hooks`.",
    );
  const both = program.hooks.find((name) => Object.hasOwn(hooks, name));
  if (both !== undefined)
    throw mistake(`The service and its \`clientProgram\` both have the hook \`${both}\`.`, 'Remove one of them.');
  return { hooks: { ...hooks, ...Object.fromEntries(program.hooks.map((name) => [name, hookOfClient])) } };
}

function statusOf(service: Service, { status }: ProgramDefinition): Pick<Service, 'inspect' | 'leads' | 'progress'> {
  if (status.length === 0) return {};
  const own = (['inspect', 'leads', 'progress'] as const).find((key) => service[key] !== undefined);
  if (own !== undefined)
    throw mistake(`The service has \`${own}\`, and its \`clientProgram\` has \`status\`.`, 'Remove one of them.');
  const inspect: StatusHook<Inspect> = Object.assign(askingStatus(status, {}), {
    over: (connection: PlainConnection) => askingStatus(status, connection),
  });
  return {
    inspect,
    leads: ({ leads, term }) => leads === true && (term === undefined || term === null || { term: Number(term) }),
    ...(status.includes('progress') && { progress: ({ progress }: JsonObject) => Number(progress ?? Number.NaN) }),
  };
}

/** The time after which a world gives a node's state up. */
const statusTimeout = seconds(1);

const askingStatus =
  (fields: ProgramDefinition['status'], connection: PlainConnection): Inspect =>
  async (_address, node) => {
    // A world may add it after it has made this function.
    const { clientProgram } = connection;
    if (clientProgram === undefined) throw new Error('the client program does not run');
    const completion = await clientProgram.ask(node, { action: 'status', key: null, input: null }, statusTimeout);
    if (completion.type !== 'ok') throw new Error(`\`status\` at ${node} failed: ${completion.error}`);
    if (isStatus(completion.output, fields)) return completion.output;
    const example = `{"leads": true, "term": 3${fields.includes('progress') ? ', "progress": 17' : ''}}`;
    throw clientProgram.refuse(
      `responded to \`status\` with ${preview(completion.output)}`,
      `Its \`output\` must be like \`${example}\`. Leave out \`term\` if the service has none.`,
    );
  };

function isStatus(output: Json, fields: ProgramDefinition['status']): boolean {
  if (!isObject(output)) return false;
  const { leads, term = null, progress } = output as JsonObject;
  const isNumber = (value: Json | undefined): boolean => value === null || typeof value === 'number';
  return typeof leads === 'boolean' && isNumber(term) && (!fields.includes('progress') || isNumber(progress));
}
