/** Decides which services run in the simulator, and prepares them. */

import { isSystem } from '../../harness/core/model/target-kinds.ts';
import { emptyRootVariable, type Provenance, type WorldKind } from '../../harness/core/model/types.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { Context } from '../context.ts';
import type { Project, SelectedPattern } from '../lookup.ts';
import type { ResolvedSettings } from '../options/options.ts';
import { overwrite } from '../screen.ts';
import { prepareEach } from './unavailable.ts';

/** What the report says about the simulated services. */
export interface Simulation {
  /** The versions of the servers, for the last section. */
  readonly servers: Readonly<Record<string, string>>;
  /** The variables that a replay must set, by target. */
  readonly provenances: Readonly<Record<string, Provenance>>;
}

export const isSimulatedService = ({ target, pattern }: SelectedPattern, world: WorldKind): boolean =>
  world === 'sim' && isSystem(target) && pattern.worlds.includes('sim');

/** `sim` is the default world, but a service with containers runs there only if the user has chosen it or has named programs. */
export const isSimulatedByDefault = (target: Target): boolean =>
  !isSystem(target) || target.system.programs !== undefined;

export function inChosenWorld(selected: SelectedPattern, { origins }: ResolvedSettings): SelectedPattern {
  const { target, pattern } = selected;
  const isOptedIn = isSimulatedByDefault(target) || origins.world !== 'default';
  return isOptedIn || !pattern.worlds.includes('sim')
    ? selected
    : { target, pattern: { ...pattern, worlds: ['docker'] } };
}

/** Continues the hint of a selection that does not run in the simulator. */
export function howToSimulate(chosen: readonly SelectedPattern[]): string {
  const canBeSimulated = chosen.some(({ target }) => target.worlds.includes('sim') && isSystem(target));
  return canBeSimulated ? ' To simulate the service instead, add `-w sim`.' : '';
}

/** Continues the hint of a selection that runs only in the simulator. */
export const whyOnlySimulated = (chosen: readonly SelectedPattern[]): string =>
  chosen.some(({ target }) => target.system?.programs !== undefined && !target.worlds.includes('docker'))
    ? ' A service that has only a `module` or `programs` has no containers.'
    : '';

/** Replay commands leave out the default world, but such a service runs there only if it is named. */
export const worldFlags = (target: Target, world: WorldKind, { config }: Project): readonly string[] =>
  world === 'sim' && isSystem(target) && (target.worlds.includes('docker') || config.world !== undefined)
    ? ['-w', 'sim']
    : [];

interface Request {
  readonly chosen: readonly SelectedPattern[];
  /** The value of `--nodes`. */
  readonly nodes?: number | undefined;
  /** The provenance of the run that is replayed. If that run did without an image, so does its replay. */
  readonly recorded?: Provenance | undefined;
}

/** @throws HarnessError if the only target cannot be simulated */
export async function prepareServices(
  { stderr }: Context,
  { chosen, nodes, recorded }: Request,
): Promise<Simulation & Pick<Request, 'chosen'>> {
  const emptyRoots = recorded?.variables?.[emptyRootVariable];
  if (emptyRoots !== undefined) process.env[emptyRootVariable] = emptyRoots;
  const servers: Record<string, string> = {};
  const provenances: Record<string, Provenance> = {};
  const prepared = await prepareEach(chosen, async (target, own) => {
    if (!own.some((selected) => isSimulatedService(selected, 'sim'))) return;
    const { name, reference: variant, defaultNodes } = target;
    const { prepareService, provenanceOf } = await import('../../harness/worlds/sim/services/world.ts');
    overwrite(stderr, `Preparing the servers of ${name}`);
    const count = nodes ?? defaultNodes;
    const progress = (text: string): void => {
      overwrite(stderr, '');
      stderr.write(`${text}\n`);
    };
    const { versions, differences } = await prepareService(target, variant, count, { progress }).finally(() =>
      overwrite(stderr, ''),
    );
    for (const [id, version] of Object.entries(versions)) servers[`${name}: ${id}`] = version;
    for (const difference of differences) stderr.write(`${name}, ${difference}\n`);
    provenances[name] = await provenanceOf({ target, variant, roles: target.roles(count) });
  });
  return { chosen: prepared, servers, provenances };
}
