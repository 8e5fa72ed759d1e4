/** Finds the parts of several Compose files that still apply to some services once the files are merged. */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type Document, isCollection, isMap, isNode, isScalar, isSeq, parseDocument } from 'yaml';
import { smallFilesAt } from '../../worlds/docker/storage/mounts.ts';

export interface Part {
  readonly file: string;
  /** The file's text, with spaces in place of other services and of what a later file replaces. */
  readonly text: string;
  /** The files with the variables of the services. */
  readonly envFiles: readonly string[];
}

interface Service {
  readonly command?: unknown;
  readonly entrypoint?: unknown;
  readonly environment?: readonly unknown[] | Readonly<Record<string, unknown>> | null;
  readonly env_file?: unknown;
}

type Services = Readonly<Record<string, Service | null | undefined>>;

/** The last file comes first, because its lines win. */
export function partsInEffect(files: readonly string[], names: readonly string[]): Part[] {
  const parts: Part[] = [];
  const later: Services[] = [];
  for (const file of files.toReversed()) {
    const text = readFileSync(file, 'utf8');
    const document = parseDocument(text, { merge: true, logLevel: 'silent' });
    const services: Services = document.toJS({ maxAliasCount: -1 })?.services ?? {};
    const envFiles = names
      .flatMap((name) => [services[name]?.env_file ?? []].flat())
      .flatMap((entry) => smallFilesAt(resolve(dirname(file), String(Object(entry).path ?? entry))));
    parts.push({ file, text: unusedIn(document, names, later).reduce(blank, text), envFiles });
    later.push(services);
  }
  return parts;
}

/** A node with an anchor counts as used, because an alias may repeat it in another service. */
function unusedIn(document: Document, names: readonly string[], later: readonly Services[]): unknown[] {
  const all = document.get('services');
  return (isMap(all) ? all.items : []).flatMap(({ key, value }) => {
    const name = String(key);
    if (hasAnchor(value)) return [];
    if (!names.includes(name)) return [value];
    return later.flatMap((services) => replacedIn(value, services[name] ?? {})).filter((node) => !hasAnchor(node));
  });
}

/** Compose replaces a command or an entry point as a whole, and the variables one by one. */
function replacedIn(service: unknown, override: Service): unknown[] {
  if (!isMap(service)) return [];
  const commands = (['command', 'entrypoint'] as const).filter((key) => key in override);
  const { environment } = override;
  const variables = Array.isArray(environment) ? environment.map(variableOf) : Object.keys(environment ?? {});
  return [
    ...commands.map((key) => service.get(key, true)),
    ...variableNodesIn(service.get('environment')).filter((node) => variables.includes(variableOf(node))),
  ];
}

function variableNodesIn(environment: unknown): unknown[] {
  if (hasAnchor(environment)) return [];
  if (isMap(environment)) return environment.items.map(({ key }) => key);
  return isSeq(environment) ? environment.items : [];
}

const variableOf = (entry: unknown): string => String(entry).replace(/=.*/s, '');

const hasAnchor = (node: unknown): boolean => (isScalar(node) || isCollection(node)) && node.anchor !== undefined;

function blank(text: string, node: unknown): string {
  if (!isNode(node) || !node.range) return text;
  const [start, end] = node.range;
  return text.slice(0, start) + text.slice(start, end).replace(/[^\n]/g, ' ') + text.slice(end);
}
