/** Replay commands that work in any checkout: their paths are relative, and they set the variables that the run used. */

import { defined } from '../harness/core/util/defined.ts';
import { seedText } from '../harness/core/util/random.ts';
import { assignments, configFlags, relativePath, shellWord, suiteWords } from '../harness/core/util/shell.ts';
import type { Finding } from '../targets/catalogue/results.ts';
import { replayCommand, type Selection } from './text.ts';

export function seedReplay(
  finding: Pick<Finding, 'world' | 'flags' | 'provenance' | 'folder' | 'config'>,
  selection: Selection,
  seed: number,
): string {
  const { world, flags, provenance = {}, folder } = finding;
  const config = finding.config && relativePath(finding.config, folder);
  const command = replayCommand({ ...selection, seed, world, ...defined({ flags, config }) });
  return [...assignments(provenance, folder), command].join(' ');
}

/** Tries one point of a test again, or all of them. */
export function pointReplay(finding: Finding, seed: number, point: string | undefined): string {
  const { pattern, world, command, flags = [], provenance = {}, folder } = finding;
  return [
    ...assignments(provenance, folder),
    'npx pitchpole',
    ...(command ?? ['run', shellWord(pattern.id)]),
    ...(point === undefined ? [] : ['--point', shellWord(point)]),
    ...(command === undefined ? ['--seed', seedText(seed), ...(world === 'sim' ? [] : ['-w', world])] : []),
    ...flags,
    ...configFlags(finding.config, folder),
    ...suiteWords(provenance),
  ].join(' ');
}

/** A stored history records the load and the faults, so of the run's flags only these are needed. */
export function storedReplay(
  file: string,
  run: Pick<Finding, 'config' | 'folder' | 'flags' | 'provenance'>,
  command: 'replay' | 'inspect' = 'replay',
): string {
  const { flags = [], provenance = {}, folder } = run;
  const isKept = (flag: string | undefined): boolean => flag === '--image' || flag === '--compose';
  return [
    ...assignments(provenance, folder),
    `npx pitchpole ${command}`,
    shellWord(relativePath(file, folder)),
    ...configFlags(run.config, folder),
    ...flags.filter((flag, index) => isKept(flag) || isKept(flags[index - 1])),
    ...flags.filter((flag) => flag === '--allow-suite-failure'),
    ...suiteWords(provenance),
  ].join(' ');
}
