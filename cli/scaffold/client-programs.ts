/** The files of `new --client`: a client program in the user's language, and a config that runs it. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defaultPort } from './entry-point.ts';
import { type ContainerSection, configText, guessedPromises, quoted, type Template } from './templates.ts';

export interface Language {
  /** The name of its folder in `clients`. */
  readonly name: string;
  /** The file that the user fills in. */
  readonly calls: string;
  readonly image: string;
  readonly command: readonly string[];
}

const staticProgram = { image: 'debian:stable-slim', command: ['/app/client'] };

export const languages: readonly Language[] = [
  { name: 'go', calls: 'calls.go', ...staticProgram },
  { name: 'rust', calls: 'src/calls.rs', ...staticProgram },
  {
    name: 'java',
    calls: 'src/main/java/Calls.java',
    image: 'eclipse-temurin:25-jre',
    command: ['java', '-Xmx256m', '-cp', '/app/client/classes:/app/client/*', 'Protocol'],
  },
  { name: 'python', calls: 'calls.py', image: 'python:3-slim', command: ['python3', '/app/client/calls.py'] },
];

/** A static program runs in any image, so it takes that of the nodes, which the user has. */
export const withImage = (language: Language, image: string | undefined): Language =>
  image !== undefined && language.image === staticProgram.image ? { ...language, image } : language;

/** The program's files, by their paths in its folder. */
export function programFiles({ name }: Language): Map<string, string> {
  const folder = fileURLToPath(new URL(`./clients/${name}`, import.meta.url));
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = paths.filter((path) => statSync(join(folder, path)).isFile());
  return new Map(files.map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
}

/** The nodes run the user's own build from the folder that has the client too. */
export function fromBuild(name: string, { image }: Language, nodes: number, port = defaultPort): ContainerSection {
  return {
    imports: [],
    clientNode: 'n1',
    isCluster: nodes > 1,
    path: '/',
    lines: [
      '// One container for each node. They reach each other as n1, n2 and so on.',
      `nodes: ${nodes},`,
      'container: (node, nodes) => ({',
      `  image: ${quoted(image)},`,
      '  mounts: [bin],',
      `  command: [${quoted(`/app/${name}`)}, node, ...nodes], // your server, which you build into bin`,
      `  ports: [${port}],`,
      "  dataFolder: '/data', // the data that must survive a crash",
      '}),',
    ],
  };
}

const withLeader: Template = {
  imports: ['clientProgram', 'consensus'],
  fields: () => `${guessedPromises('consensus').join('\n')}
implements: consensus({
  electionTimeout: '2s', // the longest time for which a follower waits for its leader
  survives: 'power-loss', // or 'kill', or 'nothing'
  client,
}),`,
};

const withoutLeader: Template = {
  imports: ['clientProgram'],
  fields: () => `clients: { register: client }, // reads and writes must be linearizable
scenario: { workloadOptions: { casShare: 0 } }, // remove this line when the client has \`cas\`
survives: 'power-loss', // or 'kill', or 'nothing'`,
};

export function programConfigText(
  name: string,
  { image, command }: Language,
  containers: ContainerSection,
  hasLeader: boolean,
): string {
  const options = hasLeader
    ? [
        "status: ['leads'],",
        "// operations: ['cas'], // the contract's optional operations that it performs",
        "// hooks: ['transfer'],",
      ]
    : ["// hooks: ['compact'], // what an operator does during the load"];
  const declarations = `const bin = { from: new URL('bin', import.meta.url), to: '/app' };

// The program in the folder client. \`sh client/build.sh\` builds it into bin.
const client = clientProgram([${command.map(quoted).join(', ')}], {
  container: { image: ${quoted(image)}, mounts: [bin] },
${options.map((line) => `  ${line}`).join('\n')}
});`;
  return configText(name, { ...(hasLeader ? withLeader : withoutLeader), declarations }, containers);
}
