/**
 * `pitchpole new`: a config file for a service of one's own. It is short and runs as it is; what differs from service to service
 * stands in it as a line to change.
 */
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
  readonly compose?: string;
  readonly port?: string;
  readonly nodes?: string;
  readonly workload?: string;
}

export async function create(context: Context, name: string, flags: Flags): Promise<number> {
  if (!/^[a-z][a-z0-9-]*$/.test(name)) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `A service cannot be called \`${name}\`.`,
      hint: 'Give a name of small letters, digits and hyphens, such as `store`.',
    });
  }
  const there = findConfig(context.folder);
  if (there !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `There is a config file already: \`${there}\`.`,
      hint: 'Add the service to it with `defineService`, or go to another folder.',
    });
  }
  const workload = read.choice('register', 'append', 'set')(flags.workload ?? 'register', '--workload');
  const port = read.wholeNumber(1, 65_535)(flags.port ?? '8080', '--port');
  const runs =
    flags.compose === undefined ? byImage(name, flags, port) : byCompose(context.folder, flags.compose, flags);
  const file = join(context.folder, 'pitchpole.config.ts');
  writeFileSync(file, configText(name, workload, runs));
  const next = [`npx pitchpole doctor ${shellWord(name)}`, 'npx pitchpole run'];
  context.stdout.write(`${relative(context.folder, file)} is written. Say in it how ${name} is asked, then:\n`);
  context.stdout.write(next.map((line) => `  ${line}\n`).join(''));
  return 0;
}

interface Runs {
  readonly imports: readonly string[];
  readonly lines: readonly string[];
}

function byImage(name: string, { image = name, nodes = '1' }: Flags, port: number): Runs {
  const count = read.wholeNumber(1, 99)(nodes, '--nodes');
  return {
    imports: [],
    lines: [
      '// What runs: a container for each node. They are called n1, n2 …, and reach each other by these names.',
      `nodes: ${count},`,
      'container: () => ({',
      `  image: ${quoted(image)},`,
      `  ports: [${port}],`,
      "  dataFolder: '/data', // what has to survive a crash",
      '}),',
    ],
  };
}

function byCompose(folder: string, file: string, { nodes }: Flags): Runs {
  const path = resolve(folder, file);
  const containers = composeFile(path).helpers([], {});
  const services = Object.keys(containers);
  const chosen = nodes?.split(',') ?? services.filter((one) => containers[one]?.once !== true);
  const unknown = chosen.find((one) => !services.includes(one));
  if (unknown !== undefined) throw read.noSuch('service', unknown, services);
  const asked = chosen.filter((one) => containers[one]?.ports.length !== 0);
  const isMixed = asked.length > 0 && asked.length < chosen.length;
  return {
    imports: ['composeFile'],
    lines: [
      '// What runs: the nodes are these services, at which faults are aimed. All others help them.',
      `nodes: [${chosen.map(quoted).join(', ')}],`,
      ...(isMixed ? [`clientNodes: [${asked.map(quoted).join(', ')}], // the others stand behind them`] : []),
      `...composeFile(new URL(${quoted(`./${relative(folder, path)}`)}, import.meta.url)),`,
    ],
  };
}

const quoted = (text: string): string => `'${text.replace(/['\\]/g, '\\$&')}'`;

/** One value under a path of its own, or a list; other services have other requests. */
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
  register: 'a number is written under a key, and read again',
  append: 'a number is appended to a list, and the whole list is read',
  set: 'a number is added to a set, and the whole set is read',
} as const;

const configText = (name: string, workload: keyof typeof actions, { imports, lines }: Runs): string =>
  `import { ${[...imports, 'defineConfig', 'defineService', 'httpClient'].join(', ')} } from 'pitchpole';

const service = defineService({
  name: ${quoted(name)},

${lines.map((line) => `  ${line}`).join('\n')}
  // health: '/health', // a path that answers once a node serves; without it, once its port is open

  // How a client asks: ${about[workload]}.
  clients: {
    ${workload}: httpClient({
${actions[workload].map((line) => `      ${line}`).join('\n')}
    }),
  },
});

export default defineConfig({ targets: [service], builtIn: false, world: 'docker' });
`;

/** For the test that every template is read by the program. */
export const workloadsOfTemplates = Object.keys(actions);
