/** `pitchpole new`: writes a short config file for the user's own service, which runs as it is and shows which lines to change. */
import { writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { composeFile } from '../../harness/compose/compose-file.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import type { Context } from '../context.ts';
import { findConfig } from '../options/config.ts';
import * as read from '../options/values.ts';

interface Flags {
  readonly image?: string;
  /** The flag may be repeated. */
  readonly compose?: string | readonly string[];
  readonly port?: string;
  readonly nodes?: string;
  readonly workload?: string;
}

const defaultPort = 8080;
/** SQL Server, MySQL, PostgreSQL, AMQP, Redis, Kafka, Memcached and MongoDB. The generated client speaks only HTTP. */
const nonHttpPorts = [1433, 3306, 5432, 5672, 6379, 9092, 11_211, 27_017];

export async function create(context: Context, name: string, flags: Flags): Promise<number> {
  if (!/^[a-z][a-z0-9-]*$/.test(name)) {
    throw usageError(
      `\`${name}\` is not a valid service name.`,
      'Use lowercase letters, digits and hyphens, such as `store`.',
    );
  }
  const existing = findConfig(context.folder);
  if (existing !== undefined) {
    throw usageError(
      `A config file already exists: \`${existing}\`.`,
      'Add the service to it with `defineService`, or run this in another folder.',
    );
  }
  const workload = read.choice('register', 'append', 'set')(flags.workload ?? 'register', '--workload');
  const port = flags.port === undefined ? undefined : read.wholeNumber(1, 65_535)(flags.port, '--port');
  const containers = flags.compose === undefined ? fromImage(name, flags, port) : fromCompose(context, flags, port);
  const file = join(context.folder, 'pitchpole.config.ts');
  writeFileSync(file, configText(name, workload, containers));
  const next = [`npx pitchpole doctor ${shellWord(name)}`, 'npx pitchpole run'];
  context.stdout.write(`Created ${relative(context.folder, file)}. Adapt its requests to ${name}, then run:\n`);
  context.stdout.write(next.map((line) => `  ${line}\n`).join(''));
  return 0;
}

/** The part of the config file that describes the containers. */
interface ContainerSection {
  readonly imports: readonly string[];
  readonly lines: readonly string[];
}

function fromImage(name: string, { image = name, nodes = '1' }: Flags, port = defaultPort): ContainerSection {
  const count = read.wholeNumber(1, 99)(nodes, '--nodes');
  return {
    imports: [],
    lines: [
      '// One container for each node. They reach each other as n1, n2 and so on.',
      `nodes: ${count},`,
      'container: () => ({',
      `  image: ${quoted(image)},`,
      `  ports: [${port}],`,
      "  dataFolder: '/data', // the data that must survive a crash",
      '}),',
    ],
  };
}

function fromCompose({ folder, stderr }: Context, flags: Flags, port: number | undefined): ContainerSection {
  if (flags.image !== undefined) {
    throw usageError('--image cannot be combined with --compose.', 'Set the image in the Compose file.');
  }
  const paths = [flags.compose ?? []].flat().map((file) => resolve(folder, file));
  const project = composeFile(paths);
  const containerOf = (service: string) => project.container(project.replicas(service)[0] ?? service, [], {});
  const services = project.services();
  const nodes = flags.nodes?.split(',') ?? services.filter((service) => containerOf(service).once !== true);
  const unknown = nodes.find((node) => !services.includes(node));
  if (unknown !== undefined) throw read.noSuch('service', unknown, services);

  const withPorts = nodes.filter((node) => containerOf(node).ports.length > 0);
  const withHttp = withPorts.filter((node) => !nonHttpPorts.includes(containerOf(node).ports[0] ?? 0));
  const clientPort = port ?? (withPorts.length === 0 ? defaultPort : undefined);
  if (clientPort !== port) {
    stderr.write(
      `None of ${nodes.join(', ')} publishes a port. Assuming ${defaultPort}; choose another with --port.\n`,
    );
  }
  // With a port: the nodes that publish it, or else those that publish nothing, or else all.
  const groups =
    clientPort === undefined
      ? [withHttp, withPorts]
      : [
          nodes.filter((node) => containerOf(node).ports.includes(clientPort)),
          nodes.filter((node) => !withPorts.includes(node)),
        ];
  const clientNodes = groups.find((group) => group.length > 0) ?? nodes;

  const urls = paths.map((path) => `new URL(${quoted(`./${relative(folder, path)}`)}, import.meta.url)`).join(', ');
  const ports = clientNodes.map((node) => `${/^[a-z]\w*$/i.test(node) ? node : quoted(node)}: [${clientPort}]`);
  const options = clientPort === undefined ? '' : `, { ports: { ${ports.join(', ')} } }`;
  return {
    imports: ['composeFile'],
    lines: [
      '// These services receive faults. All other services run as helpers.',
      `nodes: [${nodes.map(quoted).join(', ')}],`,
      ...(clientNodes.length < nodes.length
        ? [`clientNodes: [${clientNodes.map(quoted).join(', ')}], // the services that clients send requests to`]
        : []),
      `...composeFile(${paths.length === 1 ? urls : `[${urls}]`}${options}),`,
    ],
  };
}

const usageError = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message, hint });

const quoted = (text: string): string => `'${text.replace(/['\\]/g, '\\$&')}'`;

/** Example requests, which the user adapts to the service. */
const actions = {
  register: [
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is code
    'read: ({ key, get }) => get(`/keys/${key}`),',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is code
    'write: ({ key, input, put }) => put(`/keys/${key}`, input),',
  ],
  append: [
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is code
    'read: async ({ key, get }) => (await get(`/lists/${key}`)) ?? [],',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is code
    'append: ({ key, input, post }) => post(`/lists/${key}`, input),',
  ],
  set: [
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is code
    'read: async ({ key, get }) => (await get(`/sets/${key}`)) ?? [],',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is code
    'add: ({ key, input, post }) => post(`/sets/${key}`, input),',
  ],
} as const;

const about = {
  register: 'write a number under a key, and read it back',
  append: 'append a number to a list, and read the whole list',
  set: 'add a number to a set, and read the whole set',
} as const;

const configText = (name: string, workload: keyof typeof actions, { imports, lines }: ContainerSection): string =>
  `import { ${[...imports, 'defineConfig', 'defineService', 'httpClient'].join(', ')} } from 'pitchpole';

const service = defineService({
  name: ${quoted(name)},

${lines.map((line) => `  ${line}`).join('\n')}
  // health: '/health', // a path that returns 2xx when a node is ready (default: its port is open)

  // The requests of a client: ${about[workload]}.
  clients: {
    ${workload}: httpClient({
${actions[workload].map((line) => `      ${line}`).join('\n')}
    }),
  },
});

export default defineConfig({ targets: [service], builtIn: false, world: 'docker' });
`;

/** Exported so that a test can load every template. */
export const workloadsOfTemplates = Object.keys(actions);
