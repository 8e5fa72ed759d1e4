/** `replay --seeds`: plays stored steps on fresh clusters with other seeds. After a fix, one run that passes may only have had luck. */
import type { Context } from '../../controller/context.ts';
import type { Project } from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import { refuseUnknownSettings } from '../../controller/options/set.ts';
import { runSelection } from '../../controller/running/run.ts';
import { episodeAt, episodesOf, storedRoundsOf } from '../../harness/core/measure/episodes.ts';
import type { History } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { nemesesIn } from '../../harness/loop/search/trial.ts';
import { originOf } from '../../targets/catalogue/find-test.ts';
import { storedRound } from './episode.ts';
import { refuseWorld } from './refusals.ts';

interface Flags {
  readonly episode?: string;
  readonly [name: string]: unknown;
}

const refused = {
  duration: '--duration',
  breakAt: '--break-at',
  inspectPort: '--inspect-port',
  logCalls: '--log-calls',
  systemConfig: '--system-config',
};

export function replayWithSeeds(
  context: Context,
  project: Project,
  file: string,
  stored: History | undefined,
  flags: Flags,
): Promise<number> {
  const all = storedRoundsOf(stored);
  if (stored === undefined || all === undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `--seeds does not apply, because \`${file}\` has no stored steps.`,
      hint: 'Pass a history file of the pattern `generated`, or use `pitchpole run --seeds`.',
    });
  }
  const [, flag] = Object.entries(refused).find(([name]) => flags[name] !== undefined) ?? [];
  if (flag !== undefined)
    throw new HarnessError({
      code: 'bad-usage',
      message: `${flag} cannot be combined with --seeds.`,
      hint: 'Remove one of them.',
    });

  const { target, pattern, test, seed, world, overrides } = originOf(stored.header, project.registry);
  // The config file and the variables describe new runs, such as a night's search on one shard.
  const { out, workers, offline, image, allowAddress } = resolveSettings(flags, context.variables, {
    ...project.config,
  }).settings;
  const { settings: asked, origins } = resolveSettings(
    flags,
    {},
    { world, seed, scenario: test.name, nodes: test.scenario.nodes },
  );
  const set = overrides?.set ? { ...overrides.set, ...asked.set } : asked.set;
  const settings = { ...asked, out, workers, offline, image, allowAddress, set };
  refuseWorld({ target, pattern }, settings.world);
  refuseUnknownSettings(target, asked.set);

  const { episode } = flags;
  const rounds = episode === undefined ? all : [storedRound(stored, episode)];
  const episodes = episodesOf(stored);
  const faults = stored.faults.filter(
    ({ from }) => episode === undefined || episodeAt(episodes, from)?.round === rounds[0],
  );
  const command = ['replay', shellWord(file), '--seeds', String(settings.seeds), '-w', settings.world];
  return runSelection(
    { ...context, isFollowUp: true },
    {
      project,
      settings,
      origins,
      chosen: [{ target, pattern }],
      filters: [pattern.id],
      stored: {
        plan: {
          kind: 'stored',
          rounds,
          nemeses: nemesesIn({ ...stored, faults }),
          isShrunk: stored.header.changed?.isShrunk === true,
        },
        command: episode === undefined ? command : [...command, '--episode', episode],
      },
    },
  );
}
