/**
 * One run of a pattern again, from its seed or as its history tells it: in the simulator the same bytes, in containers the
 * same circumstances. A run may be brought from one of these worlds to the other.
 *
 * Messages are recorded by default, which a suite does only for the runs it shows. They are part of the
 * file but not of the run: the hash is the same without them.
 */

import { createHash } from 'node:crypto';
import type { Scenario } from '../core/model/target.ts';
import type { HistoryHeader, VariantSettings } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import { findFlaw, type NamedFlaw, type Registry } from './registry.ts';
import { type FullRunResult, type RunOptions, runOnce } from './run.ts';
import {
  changesOf,
  type Overrides,
  scenarioElsewhere,
  type VariantName,
  variantOf,
  withTimeForStorms,
} from './run-config.ts';

type Told = 'seed' | 'world' | 'cameFrom' | 'schedule' | 'story' | 'stalls' | 'messages';

export interface ReplayOptions
  extends NamedFlaw,
    Pick<RunOptions, Told | 'registries' | 'createWorld' | 'sink' | 'signal' | 'logs'> {
  readonly twin: VariantName;
  readonly overrides?: Overrides;
  readonly variant?: VariantSettings;
  /** How many the script has, whatever the scenario says. */
  readonly nodes?: number;
}

export interface Replay {
  readonly run: FullRunResult;
  /** SHA-256 over the history's lines: the same for the same seed, in the simulator. */
  readonly digest: string;
}

export async function replay(options: ReplayOptions): Promise<Replay> {
  const { target, pattern, flaw, twin, seed, world, registries, createWorld, signal, messages = true } = options;
  const { cameFrom = world, nodes } = options;
  const overrides = withTimeForStorms(flaw, cameFrom, options.overrides ?? {});
  const planned = asStored(scenarioElsewhere(flaw, cameFrom, world, overrides), options.variant);
  const scenario = nodes === undefined ? planned : { ...planned, nodes };
  const variant = options.variant ?? variantOf(target, flaw, scenario, twin);
  const hash = createHash('sha256');
  const run = await runOnce({
    ...{ target, pattern, flaw, twin, scenario, variant, seed, world, registries, messages },
    stopEarly: overrides.stopEarly ?? false,
    ...changesOf(overrides),
    ...(cameFrom === world ? {} : { cameFrom }),
    sink(line) {
      hash.update(line).update('\n');
      options.sink?.(line);
    },
    ...defined({ schedule: options.schedule, story: options.story, stalls: options.stalls }),
    ...defined({ createWorld, signal, logs: options.logs }),
  });
  return { run, digest: hash.digest('hex') };
}

/** Settings that a history tells are not drawn again: a later version may draw others. */
const asStored = (scenario: Scenario, told: VariantSettings | undefined): Scenario =>
  told === undefined || scenario.varied === undefined
    ? scenario
    : { ...scenario, varied: { ...scenario.varied, settings: {} } };

/** All that makes a run but its registries and where it is written to. */
export type Origin = Omit<ReplayOptions, 'registries' | 'createWorld' | 'messages' | 'sink' | 'signal' | 'logs'>;

/**
 * What a stored history says it was, so that it can be run again.
 *
 * @throws HarnessError where its header names nothing that the registry has.
 */
export function originOf(header: HistoryHeader, registry: Registry): Origin {
  if (header.world === 'process') {
    throw new HarnessError({
      code: 'bad-input',
      message: 'The history is of a program of its own, and no seed can repeat what a process does.',
      hint: 'Run it once more with the command that its report shows, or judge the history with `pitchpole check`.',
    });
  }
  const named = findFlaw(registry, header);
  if (named === undefined) {
    const name = [header.target, header.pattern, header.flaw].filter((part) => part !== undefined).join(', ');
    throw new HarnessError({
      code: 'bad-input',
      message: `The history is of ${name}, which is not known here.`,
      hint: 'Replay it with the version and the config file that it was made with.',
    });
  }
  const { twin = 'flawed', seed, world, variant, schedule, story, changed, cameFrom, nodes } = header;
  return {
    ...{ ...named, twin, seed, world, variant, schedule, nodes: nodes.length, stalls: header.stalls === true },
    ...defined({ overrides: changed, story, cameFrom }),
  };
}
