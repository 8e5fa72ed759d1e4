/** What `pitchpole new` writes for a library: a module with a small example that passes, and its config file. */
import { guessedPromises, quoted } from './templates.ts';

export interface ModuleTemplate {
  /** The contract's function, such as `rateLimit`. */
  readonly contract: string;
  readonly stubs?: string;
  readonly promises: readonly string[];
  /** The code that the user's import replaces. */
  readonly example: string;
  readonly operations: readonly string[];
}

const provider = "{ 'pay.example': { as: 'sink' } }";

const templates: Readonly<Record<string, ModuleTemplate>> = {
  'rate-limit': {
    contract: 'rateLimit',
    promises: [
      "algorithm: 'sliding-log', // or 'fixed-window', 'sliding-counter', or 'token-bucket' with `burst`",
      'limit: 10,',
      "per: '15m',",
      "scope: 'user', // or 'global'",
    ],
    example: `const admitted = new Map<string, number[]>();
function take(user: string): boolean {
  const recent = (admitted.get(user) ?? []).filter((time) => time > Date.now() - 15 * 60_000);
  if (recent.length >= 10) return false;
  admitted.set(user, [...recent, Date.now()]);
  return true;
}`,
    operations: ['request: ({ key }) => take(key), // true if it is admitted'],
  },
  retry: {
    contract: 'retry',
    stubs: provider,
    promises: ["dependency: 'pay.example',", 'attempts: 3, // including the first'],
    example: `async function withRetries(send: (signal: AbortSignal) => Promise<unknown>): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await send(AbortSignal.timeout(1000));
    } catch (error) {
      if (attempt === 3) throw error;
      await new Promise((resolve) => setTimeout(resolve, 100 * attempt));
    }
  }
}`,
    operations: ['call: ({ key, dependency }) => withRetries((signal) => dependency(key, { signal })),'],
  },
  'circuit-breaker': {
    contract: 'circuitBreaker',
    stubs: provider,
    promises: [
      "dependency: 'pay.example',",
      "opensOn: ['5xx', 'disconnect'], // and 'timeout'",
      "failures: 5, // in a row; or failureRate: 0.5, minimumCalls: 10, window: '10s'",
      "resetTimeout: '30s',",
    ],
    example: `let failures = 0;
let openUntil = 0;
async function guard(send: () => Promise<unknown>): Promise<unknown> {
  if (Date.now() < openUntil) throw new Error('the circuit is open');
  try {
    const result = await send();
    failures = 0;
    return result;
  } catch (error) {
    failures++;
    if (failures >= 5) openUntil = Date.now() + 30_000;
    throw error;
  }
}`,
    operations: ['call: ({ key, dependency }) => guard(() => dependency(key)),'],
  },
  bulkhead: {
    contract: 'bulkhead',
    stubs: provider,
    promises: ["dependency: 'pay.example',", 'concurrency: 4,'],
    example: `let running = 0;
async function inPool(send: () => Promise<unknown>): Promise<unknown> {
  if (running >= 4) throw new Error('the pool is full');
  running++;
  return send().finally(() => running--);
}`,
    operations: ['call: ({ key, dependency }) => inPool(() => dependency(key)),'],
  },
  cache: {
    contract: 'cache',
    stubs: "{ db: { as: 'store' } }",
    promises: ["dependency: 'db',", "ttl: '1h', // the longest life of a value"],
    example: `const entries = new Map<string, { value: unknown; expiresAt: number }>();
async function cached(key: string, load: () => Promise<unknown>): Promise<unknown> {
  const entry = entries.get(key);
  if (entry !== undefined && Date.now() < entry.expiresAt) return entry.value;
  const expiresAt = Date.now() + 3_600_000;
  const value = await load();
  entries.set(key, { value, expiresAt });
  return value;
}`,
    operations: [
      'read: ({ key, dependency }) => cached(key, () => dependency(key)),',
      'write: ({ key, input, dependency }) => dependency.put(key, input),',
    ],
  },
  lock: {
    contract: 'lock',
    promises: [
      "lease: '30s', // the shortest time for which a grant lasts, or 'none'",
      "survives: 'nothing', // or 'kill', or 'power-loss'",
    ],
    example: `const leases = new Map<string, { owner: string; endsAt: number }>();
function tryLock(name: string, owner: string): boolean {
  const lease = leases.get(name);
  if (lease !== undefined && Date.now() <= lease.endsAt) return false;
  leases.set(name, { owner, endsAt: Date.now() + 30_000 });
  return true;
}
function unlock(name: string, owner: string): void {
  if (leases.get(name)?.owner === owner) leases.delete(name);
}`,
    operations: [
      'acquire: ({ key, input }) => tryLock(key, input.owner), // true, false or { token }',
      'release: ({ key, input }) => unlock(key, input.owner),',
    ],
  },
  batch: {
    contract: 'batch',
    stubs: "{ sink: { as: 'sink' } }",
    promises: ["dependency: 'sink',", "maxWait: '1s',", "acknowledges: 'delivered', // or 'buffered' or 'persisted'"],
    example: `function createBatcher(send: (items: string[]) => Promise<unknown>) {
  const items: string[] = [];
  let sent: Promise<unknown>;
  return (item: string) => {
    if (items.length === 0) sent = new Promise((resolve) => setTimeout(() => resolve(send(items.splice(0))), 1000));
    items.push(item);
    return sent;
  };
}

let add: ReturnType<typeof createBatcher>;`,
    operations: [
      'setup({ dependency }) {',
      '  add = createBatcher((items) => dependency(items));',
      '},',
      'submit: ({ key }) => add(key),',
    ],
  },
  'fan-out': {
    contract: 'fanOut',
    stubs: "{ shard: { as: 'backend', replicas: 3 } }",
    promises: ["workers: 'shard',", "deadline: '1s',"],
    example: `async function gather(tasks: ((signal: AbortSignal) => Promise<unknown>)[]) {
  const outcomes = await Promise.allSettled(tasks.map((task) => task(AbortSignal.timeout(900))));
  const result = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
  return { result, complete: result.length === tasks.length };
}`,
    operations: [
      'query: ({ key, dependencies }) => gather(dependencies.map((shard) => (signal) => shard(key, { signal }))),',
    ],
  },
};

export const moduleTemplates: ReadonlyMap<string, ModuleTemplate> = new Map(Object.entries(templates));

export const moduleFileOf = (name: string): string => `${name}.pitchpole.ts`;

export function moduleText({ contract, example, operations }: ModuleTemplate): string {
  const type = `${contract.charAt(0).toUpperCase()}${contract.slice(1)}Module`;
  return `import type { ${type} } from 'pitchpole';

// An example. Replace it with an import of your own code.
${example}

export default {
  ${operations.join('\n  ')}
} satisfies ${type};
`;
}

export function moduleConfigText(name: string, mechanism: string, template: ModuleTemplate): string {
  const { contract, stubs, promises } = template;
  const fields = [
    `name: ${quoted(name)},`,
    `module: new URL('./${moduleFileOf(name)}', import.meta.url),`,
    ...(stubs === undefined ? [] : [`stubs: ${stubs},`]),
    ...guessedPromises(mechanism),
    `implements: ${contract}({`,
    ...promises.map((line) => `  ${line}`),
    '}),',
  ];
  return `import { defineConfig, defineService, ${contract} } from 'pitchpole';

const service = defineService({
  ${fields.join('\n  ')}
});

export default defineConfig({ targets: [service], builtIn: false });
`;
}
