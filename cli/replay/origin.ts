/** Which run to replay: one that a pattern and a seed name, or a stored one. */

import { findPattern, type Project, testNamed } from '../../controller/lookup.ts';
import * as read from '../../controller/options/values.ts';
import type { Registry } from '../../controller/registry.ts';
import { worldFlags } from '../../controller/running/simulated-services.ts';
import type { History, WorldKind } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import type { Origin } from '../../harness/run/replay.ts';
import type { Overrides } from '../../harness/run/run-config.ts';
import { selectionFlags, selectionOf } from '../../reports/text.ts';
import { originOf } from '../../targets/catalogue/find-test.ts';
import { inVariant } from '../../targets/catalogue/tests.ts';

export interface OriginFlags {
  readonly flaw?: string;
  readonly scenario?: string;
  readonly seed?: string;
  readonly variant?: string;
}

export function namedRun(
  registry: Registry,
  id: string,
  { flaw, scenario, seed, variant: variantName }: OriginFlags,
): Omit<Origin, 'world' | 'overrides'> {
  const chosen = findPattern(registry, id);
  const test = testNamed(chosen, scenario ?? flaw);
  if (test.kind === 'points') {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`${id}\` tries points, and a seed alone does not say which.`,
      hint: `Pass its history file, or use \`pitchpole run ${id} --point <id>\`.`,
    });
  }
  if (seed === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `\`replay ${id}\` needs a seed.`,
      hint: 'Add --seed with the seed that was printed, or pass the history file instead of the pattern.',
    });
  }
  const variant = read.variant('fixed')(variantName ?? 'buggy', '--variant');
  return { ...chosen, test: inVariant(test, variant), seed: read.seed(seed, '--seed') };
}

/** The stored run with the user's overrides. If they replace the faults, a new schedule is drawn. */
export function recordedRun({ header }: History, registry: Registry, changes: Overrides): Origin {
  const { schedule, nodes, ...origin } = originOf(header, registry);
  const otherFaults = changes.faultPlan !== undefined || changes.nemesis !== undefined;
  return {
    ...origin,
    overrides: { ...origin.overrides, ...changes },
    settings: { ...origin.settings, ...changes.set },
    ...(otherFaults || schedule === undefined ? {} : { schedule }),
    ...(changes.nodes !== undefined || nodes === undefined ? {} : { nodes }),
  };
}

/** Moves a run to the requested world. */
export function inWorld(origin: Origin, requested: WorldKind | undefined): Origin {
  if (requested === undefined || requested === origin.world) return origin;
  return { ...origin, world: requested, sourceWorld: origin.sourceWorld ?? origin.world };
}

/** The arguments that select this run: its history file and any other world, or its pattern and seed. */
export function argumentsOf(
  origin: Origin,
  project: Project,
  stored?: { readonly file: string; readonly world: WorldKind },
): string[] {
  const { target, pattern, test, seed, world } = origin;
  if (stored !== undefined) return [shellWord(stored.file), ...(stored.world === world ? [] : ['-w', world])];
  const selection = selectionFlags(selectionOf(pattern, test));
  return [pattern.id, ...selection, '--seed', seedText(seed), ...worldFlags(target, world, project)];
}
