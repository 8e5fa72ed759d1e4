/** The part of a new config file that describes the containers. */
import { relative, resolve } from 'node:path';
import { composeFile } from '../../harness/compose/compose-file.ts';
import type { SystemContainer } from '../../harness/core/model/container.ts';
import { maySpeakHttp } from '../../harness/service/nodes.ts';
import type { Context } from '../context.ts';
import { noSuch } from '../options/values.ts';
import { type ContainerSection, quoted } from './templates.ts';

const defaultPort = 8080;
/** Names that suggest an application's entry point, the likeliest first. */
const entryNames = [/(^|[-_])api|gateway/i, /app|backend|server|service/i, /web|front|proxy|nginx/i];

export const fromImage = (image: string, nodes: number, port = defaultPort): ContainerSection => ({
  imports: [],
  clientNode: 'n1',
  path: '/',
  lines: [
    '// One container for each node. They reach each other as n1, n2 and so on.',
    `nodes: ${nodes},`,
    'container: () => ({',
    `  image: ${quoted(image)},`,
    `  ports: [${port}],`,
    "  dataFolder: '/data', // the data that must survive a crash",
    '}),',
  ],
});

interface Candidate extends Pick<SystemContainer, 'healthCheck' | 'image' | 'ports'> {
  readonly name: string;
  readonly isPublished: boolean;
}

export function fromCompose(
  { folder, stderr }: Context,
  files: readonly string[],
  chosenNodes: readonly string[] | undefined,
  chosenPort: number | undefined,
): ContainerSection {
  const paths = files.map((file) => resolve(folder, file));
  const project = composeFile(paths);
  const described = project.describe();
  const services = project.services();
  const nodes = chosenNodes ?? services.filter((name) => described[name]?.isJob !== true);
  const unknown = nodes.find((node) => !services.includes(node));
  if (unknown !== undefined) throw noSuch('service', unknown, services);

  const candidates = nodes.map((name): Candidate => {
    const container = project.container(project.replicas(name)[0] ?? name, [], {});
    return { ...container, name, isPublished: (described[name]?.publishedPorts.length ?? 0) > 0 };
  });
  const { clients, port, remark } = chosenPort === undefined ? guess(candidates) : withPort(candidates, chosenPort);
  if (remark !== undefined) stderr.write(`${remark}\n`);

  const urls = paths.map((path) => `new URL(${quoted(`./${relative(folder, path)}`)}, import.meta.url)`).join(', ');
  const ports = clients.map(({ name }) => `${/^[a-z]\w*$/i.test(name) ? name : quoted(name)}: [${port}]`).join(', ');
  return {
    imports: ['composeFile'],
    clientNode: clients[0]?.name ?? 'n1',
    path: healthPathOf(clients[0], port) ?? '/',
    lines: [
      `...composeFile(${paths.length === 1 ? urls : `[${urls}]`}, { ports: { ${ports} } }),`,
      `nodes: [${nodes.map(quoted).join(', ')}], // the services that receive faults`,
      `clientNodes: [${clients.map(({ name }) => quoted(name)).join(', ')}], // the services that clients send requests to`,
    ],
  };
}

interface Choice {
  readonly clients: readonly Candidate[];
  readonly port: number;
  /** Says what was assumed. */
  readonly remark?: string;
}

const httpPortOf = ({ ports }: Candidate): number | undefined => ports.find(maySpeakHttp);
const namesOf = (candidates: readonly Candidate[]): string => candidates.map(({ name }) => name).join(', ');
const firstNonEmpty = (...groups: readonly (readonly Candidate[])[]) => groups.find(({ length }) => length > 0) ?? [];

function guess(candidates: readonly Candidate[]): Choice {
  const withHttp = candidates.filter((candidate) => httpPortOf(candidate) !== undefined);
  const published = withHttp.filter(({ isPublished }) => isPublished);
  const reachable = firstNonEmpty(published, withHttp);
  const clients = likeliest(reachable);
  const port = clients[0] && httpPortOf(clients[0]);
  if (port === undefined) {
    const choice = withPort(candidates, defaultPort);
    const assumption = `Assuming port ${defaultPort} of ${namesOf(choice.clients)}`;
    return {
      ...choice,
      remark: `None of ${namesOf(candidates)} publishes an HTTP port. ${assumption}. ${howToChange}`,
    };
  }
  if (clients.length === reachable.length) return { clients, port };
  const remark = `${namesOf(reachable)} all have a port. Sending requests to ${namesOf(clients)}. ${howToChange}`;
  return { clients, port, remark };
}

const howToChange = 'If that is wrong, change `clientNodes` and `ports` in the config file.';

function withPort(candidates: readonly Candidate[], port: number): Choice {
  const listening = candidates.filter(({ ports }) => ports.includes(port));
  const withoutPorts = candidates.filter(({ ports }) => ports.length === 0);
  const possible = firstNonEmpty(listening, withoutPorts, candidates);
  const clients = likeliest(possible);
  if (clients.length === possible.length) return { clients, port };
  return { clients, port, remark: `Sending requests to port ${port} of ${namesOf(clients)}. ${howToChange}` };
}

/** The likeliest entry point, and the services that look like its peers, such as `node1` and `node2`. */
function likeliest(candidates: readonly Candidate[]): readonly Candidate[] {
  const byName = entryNames.map((pattern) => candidates.filter(({ name }) => pattern.test(name)));
  const [first] = firstNonEmpty(...byName, candidates);
  if (first === undefined) return [];
  const stem = ({ name }: Candidate): string => name.replace(/[-_]?\d+$|[-_][a-z]$/, '');
  // An application's API and its worker often share an image, so the image counts only if they also share a port.
  const sharesImage = (other: Candidate): boolean => other.image === first.image && first.ports.length > 0;
  return candidates.filter(
    (other) => httpPortOf(other) === httpPortOf(first) && (stem(other) === stem(first) || sharesImage(other)),
  );
}

/** The path in a health check such as `curl -f http://localhost:8080/health`. */
function healthPathOf(candidate: Candidate | undefined, port: number): string | undefined {
  const command = [candidate?.healthCheck?.command ?? []].flat().join(' ');
  const [, urlPort = '80', path] = /(?:localhost|127\.0\.0\.1)(?::(\d+))?(\/[\w./-]*)/.exec(command) ?? [];
  return Number(urlPort) === port ? path : undefined;
}
