/** The text of a new config file. */

/** The part of the config file that describes the containers. */
export interface ContainerSection {
  readonly imports: readonly string[];
  readonly lines: readonly string[];
  /** The same in fewer lines, if that is possible. */
  readonly shortLines?: readonly string[];
  /** One of the services that take requests. */
  readonly clientNode: string;
  /** Several nodes take requests. */
  readonly isCluster?: boolean;
  /** An HTTP path that it probably serves. */
  readonly path: string;
}

export interface Template {
  /** Leaves out what is optional about the containers. */
  readonly isShort?: boolean;
  /** How many nodes take requests. Default: 1. */
  readonly nodes?: number | undefined;
  readonly imports: readonly string[];
  /** What comes before the service. */
  readonly declarations?: string;
  /** The fields of `defineService`, without their common indentation. */
  fields(containers: ContainerSection): string;
}

export const quoted = (text: string): string => `'${text.replace(/['\\]/g, '\\$&')}'`;

/** The comment above a contract. */
export const guessedPromises = (mechanism: string): string[] => [
  '// These promises are guesses. Give your own settings, and remove what you do not promise.',
  `// All promises and hooks: node_modules/pitchpole/docs/reference/contracts.md#${mechanism}`,
];

/** Works with any HTTP service, so that the first run needs no change. */
const actions: Template = {
  imports: ['eventually'],
  fields: ({ clientNode, path }) => `// What your users do. Import \`action\` to use the second example.
actions: {
  visit: ({ get }) => get(${quoted(path)}),
  // order: action({
  //   idempotent: true, // clients repeat requests with the same key
  //   input: ({ random }) => ({ quantity: random.int(1, 3) }),
  //   run: ({ key, input, post }) => post('/orders', input, { 'idempotency-key': key }),
  // }),
},
// The path is a guess. Remove this line when \`visit\` requests one that exists.
accept: { statuses: { visit: [404] } },

// What must be true despite the faults. See node_modules/pitchpole/docs/reference/actions.md.
invariants: [
  eventually('recovers', {
    read: async ({ address }) => (await fetch(\`http://\${address(${quoted(clientNode)})}${path}\`, { redirect: 'manual' })).status,
    check: (status) => status < 500 || \`GET ${path} returned HTTP \${status}\`,
  }),
  // exactlyOnce('shipped', { action: 'order', read: ({ get }) => get('/shipments') }), // a list of the orders' keys
],`,
};

const client = (workload: string, about: string, ...requests: readonly string[]): Template => ({
  imports: ['httpClient'],
  fields: () => `// The requests of a client: ${about}.
clients: {
  ${workload}: httpClient({
${requests.map((line) => `    ${line}`).join('\n')}
  }),
},`,
});

/** The source of the path of a key's resource, as a template literal. */
const keyIn = (collection: string): string => `\`/${collection}/\${key}\``;

const templates = {
  actions,
  register: client(
    'register',
    'write a number under a key, and read it back',
    `read: ({ key, get }) => get(${keyIn('keys')}),`,
    `write: ({ key, input, put }) => put(${keyIn('keys')}, input),`,
  ),
  append: client(
    'append',
    'append a number to a list, and read the whole list',
    `read: async ({ key, get }) => (await get(${keyIn('lists')})) ?? [],`,
    `append: ({ key, input, post }) => post(${keyIn('lists')}, input),`,
  ),
  set: client(
    'set',
    'add a number to a set, and read the whole set',
    `read: async ({ key, get }) => (await get(${keyIn('sets')})) ?? [],`,
    `add: ({ key, input, post }) => post(${keyIn('sets')}, input),`,
  ),
  deliveries: client(
    'deliveries',
    'send a number, and at the end list all numbers that arrived',
    "read: ({ get }) => get('/messages'),",
    "add: ({ input, post }) => post('/messages', input),",
  ),
  bank: client(
    'bank',
    'move money between the accounts a0 to a7, which must start with 100 each',
    "read: ({ get }) => get('/balances'), // { a0: 100, a1: 100, ... }",
    "transfer: ({ input, post }) => post('/transfers', input), // [from, to, amount]",
  ),
} as const;

export const workloadTemplates: ReadonlyMap<string, Template> = new Map(Object.entries(templates));

export function configText(
  name: string,
  { imports, declarations, fields, isShort }: Template,
  containers: ContainerSection,
): string {
  const { lines, shortLines } = containers;
  const health = "// health: '/health', // a path that returns 2xx when a node is ready (default: its port is open)";
  const body = [
    `name: ${quoted(name)},`,
    ...(isShort ? (shortLines ?? lines) : ['', ...lines, health, '']),
    fields(containers),
  ];
  return `import { ${[...containers.imports, 'defineConfig', 'defineService', ...imports].join(', ')} } from 'pitchpole';
${declarations === undefined ? '' : `\n${declarations}\n`}
const service = defineService({
${body.join('\n').replace(/^(?=.)/gm, '  ')}
});

export default defineConfig({ targets: [service], builtIn: false, world: 'docker' });
`;
}
