/** Sends a contract's operations and hooks to a client program. Each of its clients is a session. */
import type { ProgramClient } from '#harness/core/client-program/model';
import type { Connection } from '#harness/core/model/target';
import type { Completion, Invocation, Json, JsonObject, Nanos } from '#harness/core/model/types';
import { type ProgramDefinition, runningProgram } from '#harness/service/client-program/definition';
import { perRun } from '#harness/service/context';
import { mistake } from '#harness/service/mistakes';
import { declined } from '../completions.ts';
import type { ContractDefinition, FunctionRule } from '../definition.ts';
import { performStream } from '../stream.ts';
import { SessionPool } from './pool.ts';

/** An operation or a hook that the program performs. */
export interface ProgramFunction extends FunctionRule {
  readonly isHook: boolean;
}

/** @throws HarnessError if the program lists what the contract does not have */
export function functionsOfProgram(
  owner: string,
  { operations, hooks = {} }: Pick<ContractDefinition<unknown>, 'operations' | 'hooks'>,
  program: ProgramDefinition,
): Map<string, ProgramFunction> {
  const refuse = (field: string, name: string, known: readonly string[]): never => {
    const hint = known.length === 0 ? 'Remove it.' : `Use one of ${known.join(', ')}.`;
    throw mistake(`The \`${field}\` of \`clientProgram\` have \`${name}\`, which ${owner} does not know.`, hint);
  };
  const unknown = program.operations.find((name) => !Object.hasOwn(operations, name));
  if (unknown !== undefined) refuse('operations', unknown, Object.keys(operations));
  const hookRules = Object.entries(hooks);
  const ruleOfHook = (name: string): FunctionRule =>
    hookRules.find(([hook, { mayBeSeveral }]) => name === hook || (mayBeSeveral && name.startsWith(`${hook}.`)))?.[1] ??
    refuse(
      'hooks',
      name,
      hookRules.map(([hook, { mayBeSeveral }]) => (mayBeSeveral ? `${hook}.<name>` : hook)),
    );
  const performed = Object.entries(operations).filter(
    ([name, rule]) => !rule.isOptional || program.operations.includes(name),
  );
  return new Map<string, ProgramFunction>([
    ...performed.map(([name, rule]) => [name, { ...rule, isHook: false }] as const),
    ...program.hooks.map((name) => [name, { ...ruleOfHook(name), isHook: true }] as const),
  ]);
}

/** The program says by itself whether a request has failed for certain, and its connection is then still good. */
const poolOf = perRun(() => new SessionPool(({ type }) => type === 'fail'));

/** @param shaped checks the shape of a result, and converts it */
export async function askProgram(
  connection: Connection,
  rule: ProgramFunction,
  invocation: Invocation,
  timeout: Nanos,
  shaped: (result: Json | unknown[]) => Completion,
): Promise<Completion> {
  const program = runningProgram(connection);
  const { action, key = '', input, node = connection.node } = invocation;
  const request = { action, key, input, extras: rule.extras?.(input, key) as JsonObject | undefined };
  if (rule.isStream) {
    const client = program.open(node);
    return performStream(invocation, ({ emit }) => client.stream(request, emit), shaped).finally(client.close);
  }
  const interpret = (completion: Completion): Completion => {
    if (completion.type !== 'ok') return completion;
    if (rule.returns !== undefined) return shaped(completion.output);
    return completion.output === false ? declined(action) : { type: 'ok', output: null };
  };
  if (rule.isHook) return interpret(await program.ask(node, request, timeout));
  const pool = poolOf(connection);
  const session = pool.take(node, invocation, rule, async () => {
    const value = program.open(node);
    return { kind: 'open', value, close: async () => value.close() };
  });
  const { value: client } = (await session.opening) as { readonly value: ProgramClient };
  const completion = interpret(await client.invoke(request, timeout));
  pool.giveBack(session, invocation, rule, completion);
  return rule.isRead && completion.type === 'info' ? { ...completion, type: 'fail' } : completion;
}
