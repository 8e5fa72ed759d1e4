/**
 * Detects a client that returns the wrong kind of value, such as the whole response body instead of the number in it.
 * A checker would report that as the service's bug.
 */
import type { ClientFactory, Connection } from '../core/model/target.ts';
import type { Completion, Json } from '../core/model/types.ts';
import { definitionOf, refuseOutput } from './client-program/definition.ts';
import type { HttpClient } from './http/client.ts';
import { isObject } from './json.ts';
import { mistake, preview } from './mistakes.ts';

interface Shape {
  readonly expects: string;
  accepts(output: Json, input: Json): boolean;
}

const isNumber = (value: unknown): boolean => typeof value === 'number';
const value: Shape = {
  expects: 'the number that was written, or null',
  accepts: (output) => output === null || isNumber(output),
};
// `get` returns null for a 404, as for a list that does not exist yet.
const list: Shape = {
  expects: 'a list of the numbers that were added',
  accepts: (output) => output === null || (Array.isArray(output) && output.every(isNumber)),
};
const total: Shape = { expects: 'the sum as a number', accepts: value.accepts };
const balances: Shape = {
  expects: 'an object with the balance of each account',
  accepts: (output) => isObject(output) && Object.values(output).every(isNumber),
};

const isPairs = (output: Json, numberAt: 0 | 1): boolean =>
  Array.isArray(output) && output.every((entry) => Array.isArray(entry) && isNumber(entry[numberAt]));
const pairs = (what: string, numberAt: 0 | 1): Shape => ({
  expects: `a list with ${what}`,
  accepts: (output) => output === null || isPairs(output, numberAt),
});
const guardedWrites = pairs('`[token, value]` for each accepted write', 1);
const id: Shape = { expects: 'an ID', accepts: (output) => output !== null };
const offset: Shape = {
  expects: 'the offset as an integer',
  accepts: (output) => /^"?-?\d+"?$/.test(JSON.stringify(output)),
};
const messages: Shape = {
  expects: 'an object with a list of `[offset, message]` for each key',
  accepts: (output) => isObject(output) && Object.values(output).every((log) => isPairs(log, 1)),
};
const steps: Shape = {
  expects: 'the list of steps, with the values that were read',
  accepts: (output, input) => Array.isArray(output) || (input as readonly Json[][]).every(([kind]) => kind !== 'r'),
};

/** By workload and action. */
const shapes: Readonly<Record<string, Readonly<Record<string, Shape>>>> = {
  register: { read: value },
  'lin-kv': { read: value },
  rows: { read: value, find: pairs('`[number, row]` for each row', 0) },
  append: { read: list },
  set: { read: list },
  'g-set': { read: list },
  'replicated-set': { read: list },
  broadcast: { read: list },
  deliveries: { read: list },
  'g-counter': { read: total },
  'pn-counter': { read: total },
  bank: { read: balances },
  lock: { read: guardedWrites },
  'lock-pairs': { read: guardedWrites },
  publish: { effects: pairs('`[key, number]` for each event', 1) },
  kafka: { send: offset, poll: messages },
  'txn-list-append': { txn: steps },
  'txn-rw-register': { txn: steps },
  'unique-ids': { generate: id },
};

/**
 * Once a client has returned real data in the right shape, a wrong shape is the service's doing and is left to the checkers.
 * A program that runs inside the run can tell the two apart, so it is refused in any case.
 */
export function withShapeCheck(workload: string, factory: ClientFactory): ClientFactory {
  if (!Object.hasOwn(shapes, workload) || typeof factory !== 'function') return factory;
  const proven = new Set<string>();
  const isProgram = definitionOf(factory) !== undefined;
  const checked: ClientFactory = (connection, settings) => {
    const client = factory(connection, settings);
    return {
      close: () => client.close(),
      invoke: (invocation, done) =>
        client.invoke(invocation, (completion) => {
          const { action, input } = invocation;
          const shape = shapes[workload]?.[action];
          const output = completion?.type === 'ok' ? completion.output : undefined;
          if (shape === undefined || output === undefined || proven.has(action)) return done(completion);
          if (!shape.accepts(output, input)) {
            if (isProgram)
              throw refuseOutput(connection, `\`${action}\` returned ${preview(output)}, and not ${shape.expects}`);
            // The client's callback is not guarded, but timers are.
            return connection.after(0, () => {
              throw wrongShape(workload, action, shape, output);
            });
          }
          if (!isProgram && hasData(output) && (shape !== steps || Array.isArray(output))) proven.add(action);
          done(completion);
        }),
    };
  };
  return Object.assign(checked, factory);
}

const hasData = (output: Json): boolean =>
  output !== null && (typeof output !== 'object' || Object.values(output).some(hasData));

/** Reads once before the load. Only an `httpClient` is sure to work without the run's clock. */
export async function tryRead(
  workload: string,
  factory: ClientFactory & Partial<HttpClient>,
  connection: Connection,
): Promise<void> {
  const shape = shapes[workload]?.read;
  if (shape === undefined || factory.actions?.includes('read') !== true) return;
  const client = factory(connection, {});
  const completion = await new Promise<Completion | undefined>((resolve) => {
    // If the client throws, the load reports that with its stack trace.
    Promise.resolve(client.invoke({ action: 'read', key: 'k0', input: null }, resolve)).catch(() => resolve(undefined));
  });
  client.close();
  if (completion?.type === 'ok' && !shape.accepts(completion.output, null))
    throw wrongShape(workload, 'read', shape, completion.output);
}

const wrongShape = (workload: string, action: string, { expects }: Shape, output: Json): Error =>
  mistake(
    `Your client's \`${action}\` returned ${preview(output)}, but the \`${workload}\` workload expects ${expects}.`,
    'Take the value out of the response, for example: `read: async ({ key, get }) => (await get<Item>(path))?.value`.',
  );
