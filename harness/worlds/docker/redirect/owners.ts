/** Tells whether a name or an ID on a command line belongs to the user's project. */
import { composeLabels, statusOf } from '../engine/engine.ts';
import type { Member, Stack } from './stack.ts';

type Labels = Readonly<Record<string, string>>;

/** The run's container for one of the project. `absent` if the run has none for it, and undefined for any other container. */
export async function counterpartOf(stack: Stack, word: string): Promise<Member | 'absent' | undefined> {
  const name = word.replace(/^\//, '');
  const named = stack.members.find((member) => namesOf(stack, member).includes(name));
  if (named !== undefined || !isName(name)) return named;
  const found = await unlessMissing(stack.engine.getContainer(name).inspect());
  if (found === undefined) return undefined;
  const { Labels } = found.Config;
  if (Labels[composeLabels.project] === stack.name)
    return stack.members.find(({ node }) => node.container.id === found.Id);
  // A container of `docker run` inherits the project's label from an image that Compose has built, but not this one.
  if (Labels[composeLabels.oneOff] === undefined) return undefined;
  const member = stack.members.find(
    ({ origin }) =>
      origin.service === Labels[composeLabels.service] && String(origin.replica) === Labels[composeLabels.replica],
  );
  if (isOfProject(stack, Labels)) return member ?? 'absent';
  // The user may have started the same files with `-p`.
  return member?.origin.folder === Labels[composeLabels.folder] ? member : undefined;
}

export async function isProjectResource(stack: Stack, kind: 'volume' | 'network', name: string): Promise<boolean> {
  const { engine, members } = stack;
  if (members[0].origin.resources.includes(name)) return true;
  if (!isName(name)) return false;
  const resource = kind === 'volume' ? engine.getVolume(name) : engine.getNetwork(name);
  const found = await unlessMissing<{ Labels?: Labels | undefined }>(resource.inspect());
  return isOfProject(stack, found?.Labels);
}

/** Compose 1 and `--compatibility` join the parts with `_`. */
const namesOf = ({ projects }: Stack, { origin }: Member): readonly string[] => [
  origin.containerName,
  ...[...projects].flatMap((project) =>
    ['-', '_'].map((joint) => [project, origin.service, origin.replica].join(joint)),
  ),
];

const isName = (word: string): boolean => /^[a-z\d][\w.-]*$/i.test(word);

const isOfProject = ({ projects }: Stack, labels: Labels | undefined): boolean =>
  projects.has(labels?.[composeLabels.project] ?? '');

export const unlessMissing = <Found>(inspection: Promise<Found>): Promise<Found | undefined> =>
  inspection.catch((error: unknown) => (statusOf(error) === 404 ? undefined : Promise.reject(error)));
