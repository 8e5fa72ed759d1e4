/**
 * Removes all containers, volumes and networks with a run's label. Both the agent (raw socket) and the controller
 * (client library) use this code, so it depends only on a function that makes an API call.
 */

/** One call of the engine's API. */
export type EngineCall = (
  method: 'GET' | 'POST' | 'DELETE',
  path: string,
) => Promise<{ status: number; body: unknown }>;

interface LabelledContainer {
  readonly Id: string;
  readonly ImageID: string;
  readonly Labels: Readonly<Record<string, string>>;
}

const labelFilter = (label: string): string => encodeURIComponent(JSON.stringify({ label: [label] }));

/** How long to retry removals that the engine rejects. */
const removalTimeoutMs = 15_000;

/**
 * Repeats until nothing is left, because resources that a killed controller requested may appear late.
 * @param spare a container to keep: the agent's own, which is removed after it exits
 * @returns the number of resources removed
 */
export async function removeRun(
  call: EngineCall,
  label: string,
  { spare, limitMs = removalTimeoutMs }: { spare?: string; limitMs?: number } = {},
): Promise<number> {
  const filter = labelFilter(label);
  const removed = new Set<string>();
  const isOneByOne = await deadlocksOnRemoval(call);
  let deadline: number | undefined;
  for (;;) {
    const labelled = await list<LabelledContainer[]>(call, `/containers/json?all=1&filters=${filter}`);
    const containers = (await withOwnLabel(call, labelled, label))
      .filter(({ Id }) => spare === undefined || !Id.startsWith(spare))
      .map(({ Id }) => `/containers/${Id}?force=1&v=1`);
    const errors: string[] = [];
    for (const batch of isOneByOne ? containers.map((path) => [path]) : [containers])
      errors.push(...(await removeAll(call, batch, removed)));
    const { Volumes } = await list<{ Volumes: { Name: string }[] | null }>(call, `/volumes?filters=${filter}`);
    const networks = await list<{ Id: string }[]>(call, `/networks?filters=${filter}`);
    const rest = [
      ...(Volumes ?? []).map(({ Name }) => `/volumes/${Name}?force=1`),
      ...networks.map(({ Id }) => `/networks/${Id}`),
    ];
    errors.push(...(await removeAll(call, rest, removed)));
    if (containers.length + rest.length === 0) return removed.size;
    if (errors.length === 0) continue;
    deadline ??= performance.now() + limitMs;
    if (performance.now() >= deadline) throw new Error(errors.join('; '));
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/**
 * Leaves out the containers that inherit `label` from their image. They are the user's, who has saved a node with
 * `docker commit` and started it again.
 */
export async function withOwnLabel<T extends LabelledContainer>(
  call: EngineCall,
  containers: readonly T[],
  label: string,
): Promise<T[]> {
  const [key = ''] = label.split('=');
  const inherited = new Map<string, string | undefined>();
  for (const image of new Set(containers.map(({ ImageID }) => ImageID))) {
    const { body } = await call('GET', `/images/${image}/json`);
    inherited.set(image, (body as { Config?: Partial<LabelledContainer> } | undefined)?.Config?.Labels?.[key]);
  }
  return containers.filter(({ ImageID, Labels }) => Labels[key] !== inherited.get(ImageID));
}

/** Docker 20.10 can deadlock if two containers leave a network at once: https://github.com/moby/moby/issues/46661 */
async function deadlocksOnRemoval(call: EngineCall): Promise<boolean> {
  const { body } = await call('GET', '/version');
  return (body as { Version?: string } | undefined)?.Version?.startsWith('20.10.') === true;
}

/**
 * A missing resource counts as removed. The engine rejects one that is in use or already being removed.
 * @returns the engine's error messages
 */
async function removeAll(call: EngineCall, paths: readonly string[], removed: Set<string>): Promise<string[]> {
  const results = await Promise.all(
    paths.map(async (path) => {
      const { status, body } = await call('DELETE', path);
      if (status >= 300 && status !== 404) {
        return [`the engine returned ${status} when removing ${path}: ${JSON.stringify(body)}`];
      }
      removed.add(path);
      return [];
    }),
  );
  return results.flat();
}

async function list<T>(call: EngineCall, path: string): Promise<T> {
  const { status, body } = await call('GET', path);
  if (status !== 200) throw new Error(`the engine returned ${status} for ${path.split('?')[0]}`);
  return body as T;
}
