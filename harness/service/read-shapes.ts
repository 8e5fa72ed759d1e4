/**
 * Detects a client whose `read` returns the wrong kind of value, such as the whole response body instead of the number in it.
 * A checker would report that as the service's bug.
 */
import type { ClientFactory, Connection } from '../core/model/target.ts';
import type { Completion, Json } from '../core/model/types.ts';
import type { HttpClient } from './http-client.ts';
import { isObject } from './json.ts';
import { mistake, preview } from './mistakes.ts';

interface Shape {
  readonly expects: string;
  accepts(output: Json): boolean;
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

const guardedWrites: Shape = {
  expects: 'a list with `[token, value]` for each accepted write',
  accepts: (output) =>
    output === null ||
    (Array.isArray(output) && output.every((entry) => Array.isArray(entry) && entry.length >= 2 && isNumber(entry[1]))),
};

const shapes = new Map(
  Object.entries({
    register: value,
    'lin-kv': value,
    rows: value,
    append: list,
    set: list,
    deliveries: list,
    'g-counter': total,
    'pn-counter': total,
    bank: balances,
    lock: guardedWrites,
  }),
);

/** Once a client has returned real data in the right shape, a wrong shape is the service's doing and is left to the checkers. */
export function withShapeCheck(workload: string, factory: ClientFactory): ClientFactory {
  const shape = shapes.get(workload);
  if (shape === undefined || typeof factory !== 'function') return factory;
  let isProven = false;
  const checked: ClientFactory = (connection, settings) => {
    const client = factory(connection, settings);
    return {
      close: () => client.close(),
      invoke: (invocation, done) =>
        client.invoke(invocation, (completion) => {
          const output = invocation.action === 'read' && completion?.type === 'ok' ? completion.output : undefined;
          if (isProven || output === undefined) return done(completion);
          if (!shape.accepts(output)) {
            // The client's callback is not guarded, but timers are.
            return connection.after(0, () => {
              throw wrongShape(workload, shape, output);
            });
          }
          isProven = output !== null && JSON.stringify(output) !== '[]';
          done(completion);
        }),
    };
  };
  return Object.assign(checked, factory);
}

/** Reads once before the load. Only an `httpClient` is sure to work without the run's clock. */
export async function tryRead(
  workload: string,
  factory: ClientFactory & Partial<HttpClient>,
  connection: Connection,
): Promise<void> {
  const shape = shapes.get(workload);
  if (shape === undefined || factory.actions?.includes('read') !== true) return;
  const client = factory(connection, {});
  const completion = await new Promise<Completion | undefined>((resolve) => {
    // If the client throws, the load reports that with its stack trace.
    Promise.resolve(client.invoke({ action: 'read', key: 'k0', input: null }, resolve)).catch(() => resolve(undefined));
  });
  client.close();
  if (completion?.type === 'ok' && !shape.accepts(completion.output))
    throw wrongShape(workload, shape, completion.output);
}

const wrongShape = (workload: string, { expects }: Shape, output: Json): Error =>
  mistake(
    `Your client's \`read\` returned ${preview(output)}, but the \`${workload}\` workload expects ${expects}.`,
    'Take the value out of the response, for example: `read: async ({ key, get }) => (await get<Item>(path))?.value`.',
  );
