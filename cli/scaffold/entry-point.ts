/** Guesses which services of a Compose project take the clients' requests, and on which port. */
import { isDeepStrictEqual } from 'node:util';
import type { SystemContainer } from '../../harness/core/model/stack/container.ts';
import { preferring } from '../../harness/core/util/preferring.ts';
import { isInfrastructure, maySpeakHttp } from '../../harness/service/infrastructure.ts';

export interface Candidate extends SystemContainer {
  readonly name: string;
  readonly publishedPorts: readonly number[];
}

export interface EntryPoint {
  readonly clients: readonly Candidate[];
  readonly port: number;
  /** Says what was assumed. */
  readonly remark?: string;
}

export const defaultPort = 8080;
const usualPorts = [80, 3000, 4000, 5000, 8000, 8080, 9000, 9080];
/** Names that suggest an application's entry point, the likeliest first. */
const entryNames = [/(^|[-_])api|gateway/i, /app|backend|server|service/i, /web|front|proxy|nginx/i];
const sideNames =
  /worker|runner|scheduler|cron|celery|sidekiq|consumer|(^|[-_])(admin|docs|dashboard|metrics|mock)($|[-_])|^(fake|test)?[-_]?(e?mail|smtp|inbox|inbucket|greenmail)(er|box|[-_]?(server|service|api))?$/i;
const howToChange = 'If that is wrong, change `clientNodes` and `ports` in the config file.';

export function guessEntryPoint(candidates: readonly Candidate[]): EntryPoint {
  const possible = preferring(
    candidates,
    isApplication,
    isMain,
    publishesHttp,
    hasHttp,
    (one) => portOf(one) !== undefined,
  );
  const clients = likeliest(possible);
  const port = clients[0] && portOf(clients[0]);
  if (port === undefined) {
    const assumption = `Assuming port ${defaultPort} of ${namesOf(clients)}`;
    const remark = `None of ${namesOf(possible)} publishes an HTTP port. ${assumption}. ${howToChange}`;
    return { clients, port: defaultPort, remark };
  }
  const rivals = preferring(candidates.filter(hasHttp), publishesHttp);
  const reachable = candidates.filter((one) => clients.includes(one) || rivals.includes(one));
  if (clients.length === reachable.length) return { clients, port };
  const remark = `${namesOf(reachable)} all have a port. Sending requests to ${namesOf(clients)}. ${howToChange}`;
  return { clients, port, remark };
}

export function entryPointOn(port: number, candidates: readonly Candidate[]): EntryPoint {
  const possible = preferring(
    candidates,
    ({ ports }) => ports.includes(port),
    ({ ports }) => ports.length === 0,
  );
  const clients = likeliest(preferring(possible, isApplication, isMain));
  if (clients.length === possible.length) return { clients, port };
  return { clients, port, remark: `Sending requests to port ${port} of ${namesOf(clients)}. ${howToChange}` };
}

/** The URL in a health check such as `curl -f http://localhost:8080/health`. */
export function healthUrlOf({ healthCheck }: Candidate): { port: number; path: string } | undefined {
  const command = [healthCheck?.command ?? []].flat().join(' ');
  const [url, port = '80', path = '/'] =
    /(?:localhost|127\.0\.0\.1)(?=:\d|\/)(?::(\d+))?(\/[\w./-]*)?/.exec(command) ?? [];
  return url === undefined ? undefined : { port: Number(port), path };
}

const namesOf = (candidates: readonly Candidate[]): string => candidates.map(({ name }) => name).join(', ');
const isApplication = ({ name, image, build }: Candidate): boolean =>
  !isInfrastructure(name, build === undefined ? image : undefined);
const isMain = ({ name }: Candidate): boolean => !sideNames.test(name);
const isPlainHttp = (port: number): boolean => maySpeakHttp(port) && ![443, 8443, 9443].includes(port);
const publishesHttp = ({ publishedPorts }: Candidate): boolean => publishedPorts.some(isPlainHttp);
const hasHttp = (candidate: Candidate): boolean => portsOf(candidate).some(isPlainHttp);

/** A service that lists no port may show one in its health check or in `PORT`. */
function portsOf(candidate: Candidate): readonly number[] {
  const implied = healthUrlOf(candidate)?.port ?? Number(candidate.environment?.PORT);
  return implied > 0 && !candidate.ports.some(isPlainHttp) ? [implied] : candidate.ports;
}

const portOf = (candidate: Candidate): number | undefined =>
  preferring(
    portsOf(candidate),
    maySpeakHttp,
    isPlainHttp,
    (port) => candidate.publishedPorts.includes(port),
    (port) => usualPorts.includes(port),
  )[0];

/** The likeliest entry point, and the services that look like its peers, such as `node1` and `node2`. */
function likeliest(candidates: readonly Candidate[]): readonly Candidate[] {
  const named = entryNames.map((pattern) => candidates.filter(({ name }) => pattern.test(name)));
  const isOutermost = ({ name }: Candidate): boolean => !candidates.some(({ after }) => after?.includes(name));
  const [first] = preferring(named.find(({ length }) => length > 0) ?? candidates, isOutermost).toSorted(
    (a, b) => (b.after?.length ?? 0) - (a.after?.length ?? 0),
  );
  if (first === undefined) return [];
  const stem = ({ name }: Candidate): string => name.replace(/[-_]?\d+$|[-_][a-z]$/, '');
  // An application's API and its worker often share an image, so the image counts only if they also share a port.
  const sharesImage = (other: Candidate): boolean => other.image === first.image && first.ports.length > 0;
  const onSamePort = candidates.filter((other) => portOf(other) === portOf(first));
  const peers = onSamePort.filter((other) => stem(other) === stem(first) || sharesImage(other));
  const copies = onSamePort.filter((other) => first.ports.length > 0 && runsSameBuild(first, other));
  // The first one is taken for the application, so a copy must not come before it.
  return [...new Set([...peers, ...copies])];
}

/** Compose names a built image after its service, so equal builds have different images. */
function runsSameBuild(one: Candidate, other: Candidate): boolean {
  const programOf = ({ build, entrypoint, command }: Candidate): unknown => [
    { ...build, compose: undefined },
    entrypoint,
    command,
  ];
  return one.build !== undefined && isDeepStrictEqual(programOf(one), programOf(other));
}
