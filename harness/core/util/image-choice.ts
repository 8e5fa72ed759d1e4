/** Decides which containers get another image, for `--image`, `--against` and the `upgrade` nemesis. */
import type { NodeId } from '../model/types.ts';
import { HarnessError } from './errors.ts';

/** `api=shop:rc1`, or without a service `shop:rc1`. */
export interface ImageChoice {
  readonly service?: string;
  readonly image: string;
}

/** The containers to choose from, each with its image. */
export interface Stack {
  readonly nodes: Readonly<Record<NodeId, string>>;
  readonly helpers?: Readonly<Record<NodeId, string>>;
  /** The helpers that run once, such as a migration. */
  readonly jobs?: readonly NodeId[];
}

/**
 * Reads `image`, `service=image`, a list of these (also separated by commas), or an object of images by service.
 *
 * @returns undefined if the value has another form
 */
export function parseImages(value: unknown): readonly ImageChoice[] | undefined {
  const isByService = typeof value === 'object' && value !== null && !Array.isArray(value);
  const items = isByService
    ? Object.entries(value).map(([service, image]) => (typeof image === 'string' ? `${service}=${image}` : image))
    : [value].flat();
  if (!items.every((item) => typeof item === 'string')) return undefined;
  const choices: ImageChoice[] = [];
  for (const item of items.flatMap((text) => text.split(','))) {
    const [, service, image] = /^(?:([\w.-]+)=)?(\w[\w.:/@+[\]-]*)$/.exec(item.trim()) ?? [];
    if (image === undefined) return undefined;
    choices.push(service === undefined ? { image } : { service, image });
  }
  return choices.length === 0 ? undefined : choices;
}

export const imageText = ({ service, image }: ImageChoice): string =>
  service === undefined ? image : `${service}=${image}`;

/** The container with this name, or else the replicas of the service: `api-1`, `api-2` and so on. */
export const containersOf = (service: string, ids: readonly NodeId[]): NodeId[] =>
  ids.includes(service) ? [service] : ids.filter((id) => serviceOf(id) === service);

const serviceOf = (id: NodeId): string => id.replace(/-\d+$/, '');

export const servicesOf = (ids: readonly NodeId[]): string[] => [...new Set(ids.map(serviceOf))];

/** `localhost:5000/shop` for `localhost:5000/shop:1.4@sha256:…`. */
export const repositoryOf = (image: string): string =>
  image.replace(/(:[^:/@]+)?(@.*)?$/, '').replace(/^((index\.)?docker\.io\/)?(library\/)?/, '');

/** What a tag says besides the version: `db` for `stack:1.4-db`. Some projects keep different programs in one repository. */
const flavorOf = (image: string): string =>
  (/:([^:/@]+)$/.exec(image.replace(/@.*/, ''))?.[1] ?? '')
    .split(/[.-]/)
    .filter((part) => !/^(latest|(v|rc|alpha|beta)?\d*)$/.test(part))
    .join('-');

/**
 * The new image of each chosen container. A choice with a service overrides one without, and a later one an earlier one. A
 * service that the stack does not have is ignored.
 *
 * @param syntax shows how the user writes a choice, for errors
 * @throws HarnessError if it is unclear which containers an image without a service is meant for
 */
export function assignImages(
  choices: readonly ImageChoice[],
  stack: Stack,
  syntax: (choice: Required<ImageChoice>) => string,
): ReadonlyMap<NodeId, string> {
  const all = { ...stack.nodes, ...stack.helpers };
  const assigned = new Map<NodeId, string>();
  for (const { service, image } of choices) {
    if (service !== undefined) continue;
    const ids = impliedBy(image, stack);
    if (ids === undefined) throw unclear(image, all, syntax);
    for (const id of ids) assigned.set(id, image);
  }
  for (const { service, image } of choices) {
    for (const id of service === undefined ? [] : containersOf(service, Object.keys(all))) assigned.set(id, image);
  }
  return assigned;
}

/**
 * The containers that an image without a service replaces: those from the same repository, or else the nodes if they share one
 * image, together with the jobs that use it.
 */
export function impliedBy(image: string, { nodes, helpers = {}, jobs = [] }: Stack): readonly NodeId[] | undefined {
  const related = Object.entries({ ...nodes, ...helpers }).filter(
    ([, current]) => repositoryOf(current) === repositoryOf(image),
  );
  if (new Set(related.map(([, current]) => flavorOf(current))).size === 1) return related.map(([id]) => id);
  const [shared, ...others] = new Set(Object.values(nodes));
  if (shared === undefined || others.length > 0) return undefined;
  return [...Object.keys(nodes), ...jobs.filter((id) => helpers[id] === shared)];
}

function unclear(
  image: string,
  current: Readonly<Record<NodeId, string>>,
  syntax: (choice: Required<ImageChoice>) => string,
): HarnessError {
  const ids = Object.keys(current);
  const usersOf = (name: string): string[] => servicesOf(ids.filter((id) => current[id] === name));
  const groups = [...new Set(Object.values(current))].map((name) => `${name} (${usersOf(name).join(', ')})`);
  return new HarnessError({
    code: 'bad-usage',
    message: `It is unclear which services \`${image}\` is for, because they use different images: ${groups.join(', ')}.`,
    hint: `Name each service that should run it, as in \`${syntax({ service: servicesOf(ids)[0] ?? 'api', image })}\`.`,
  });
}
