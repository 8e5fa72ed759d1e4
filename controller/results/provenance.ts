/** Shows the images and variables of a run in its report, and compares those of a replay with the recorded ones. */

import { join } from 'node:path';
import type { Provenance, UsedImage } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { mergeVariables, recordVariables, withPublicValues } from '../../harness/core/util/secrets.ts';
import { assignments, shellWord } from '../../harness/core/util/shell.ts';
import { latestRun } from '../../harness/histories/store.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { variablesReadBy } from '../build-registry.ts';
import type { Project } from '../lookup.ts';

/** The variables of the config file count for the targets that it defines. Undefined if there is nothing to record. */
export function provenanceOf(target: string, project: Project, recorded: Provenance = {}): Provenance | undefined {
  const isOwn = project.config.targets?.some(({ name }) => name === target) === true;
  const read = isOwn ? variablesReadBy(project.configFile) : [];
  const used = mergeVariables([
    recorded,
    recordVariables(
      read.map((name) => ({ name })),
      process.env,
    ),
  ]);
  const variables = withPublicValues(used, project.config.publicVariables ?? [], process.env);
  const provenance = {
    ...defined({ images: recorded.images, linux: recorded.linux, suite: project.suite }),
    ...variables,
  };
  return Object.keys(provenance).length === 0 ? undefined : provenance;
}

/** Entries for the last section of the report. */
export function describeProvenance(records: readonly (Provenance | undefined)[]): Readonly<Record<string, string>> {
  const all = records.filter((record) => record !== undefined);
  const images = all.flatMap((record) => record.images ?? []);
  const users = (name: string): string =>
    [...new Set(images.filter((image) => image.name === name).flatMap(({ containers }) => containers))].join(', ');
  const variables = [...new Set(all.flatMap(({ variables = {} }) => assignments({ variables })))];
  const secrets = [...new Set(all.flatMap((record) => record.secrets ?? []))];
  const unrecorded = [...new Set(all.flatMap((record) => record.unrecorded ?? []))];
  return {
    ...Object.fromEntries(
      images.map(({ name, id, origin }) => [
        `image ${name}`,
        `${id} (${users(name) || 'upgrade'})${origin === undefined ? '' : `, ${origin}`}`,
      ]),
    ),
    ...describeMounts(all.flatMap(({ linux }) => linux?.mounts ?? [])),
    ...defined({ 'CPU features': all.find(({ linux }) => linux !== undefined)?.linux?.cpuFeatures }),
    ...(variables.length === 0 ? {} : { variables: variables.join(' ') }),
    ...(unrecorded.length === 0 ? {} : { 'variables (not recorded)': unrecorded.join(' ') }),
    ...(secrets.length === 0 ? {} : { 'secrets (not recorded)': secrets.join(' ') }),
  };
}

/** One path may have several contents, as before and after an upgrade. Each then names its containers. */
function describeMounts(mounts: readonly UsedImage[]): Record<string, string> {
  const entries = groupsOf(mounts, ({ name }) => name).map((same) => {
    const contents = new Set(same.map(({ id, containers }) => `${id} (${containers.join(', ')})`));
    return [`mount ${same[0].name}`, same.every(({ id }) => id === same[0].id) ? same[0].id : [...contents].join('; ')];
  });
  return Object.fromEntries(entries);
}

/** One sentence for each difference. Empty if nothing was recorded, as in the histories of older versions. */
export function differences(recorded: Provenance, now: Provenance): string[] {
  if (recorded.images === undefined) return [];
  const imageOf = ({ images = [] }: Provenance, { name }: UsedImage, container?: string): UsedImage | undefined =>
    images.find((image) => (container === undefined ? image.name === name : image.containers.includes(container)));
  const label = ({ name, id }: UsedImage): string => `${name} (${id.replace(/^sha256:/, '').slice(0, 12)})`;
  const images = recorded.images.flatMap((before) => {
    const users = before.containers.length === 0 ? [undefined] : before.containers;
    const changed = new Map<UsedImage, string[]>();
    for (const user of users) {
      const current = imageOf(now, before, user);
      if (current === undefined || current.id === before.id) continue;
      changed.set(current, [...(changed.get(current) ?? []), user ?? 'the upgrade']);
    }
    return [...changed].map(
      ([current, ids]) => `the image of ${ids.join(', ')} is ${label(current)}, but was ${label(before)}`,
    );
  });
  return [...images, ...linuxDifferences(recorded, now), ...variableDifferences(recorded, now)];
}

function variableDifferences(recorded: Provenance, now: Provenance): string[] {
  const withoutValue = ({ secrets = [], unrecorded = [] }: Provenance): string[] => [...secrets, ...unrecorded];
  const namesOf = (record: Provenance): string[] => [...Object.keys(record.variables ?? {}), ...withoutValue(record)];
  function shown(record: Provenance, name: string): string {
    if (!namesOf(record).includes(name)) return 'not set';
    return withoutValue(record).includes(name) ? 'set' : shellWord(record.variables?.[name] ?? '');
  }
  function differs(name: string): boolean {
    if (!namesOf(recorded).includes(name) || !namesOf(now).includes(name)) return true;
    const before = recorded.variables?.[name];
    return before !== undefined && before !== (now.variables?.[name] ?? process.env[name]);
  }
  return [...new Set([recorded, now].flatMap(namesOf))]
    .filter(differs)
    .map((name) => `${name} is ${shown(now, name)}, but was ${shown(recorded, name)}`);
}

function linuxDifferences({ linux: recorded }: Provenance, { linux: now }: Provenance): string[] {
  if (recorded === undefined || now === undefined) return [];
  const changed = recorded.mounts.filter(
    ({ name, id }) => !now.mounts.some((mount) => mount.name === name && mount.id === id),
  );
  return [
    ...changed.map(
      ({ name, containers }) => `the program of ${containers.join(', ')} has changed, or another file in ${name}`,
    ),
    ...(recorded.cpuFeatures === now.cpuFeatures
      ? []
      : [`the CPU features are ${now.cpuFeatures}, but were ${recorded.cpuFeatures}`]),
  ];
}

const maxEarlierRuns = 20;

/** The findings of the stored suites that ran a real system's pattern with this seed, newest first. */
export function recordedFindings(root: string, pattern: string, seed: number): Finding[] {
  const found: Finding[] = [];
  let id = latestRun(root);
  for (let searched = 0; id !== undefined && searched < maxEarlierRuns; searched++, id = latestRun(root, id)) {
    try {
      const { findings, baseSeed, seeds, asked } = readSuite(join(root, id), 'findings');
      const finding = findings.find((other) => other.pattern.id === pattern && other.provenance !== undefined);
      // An earlier replay has no `asked`, and is not the original.
      if (finding !== undefined && asked !== undefined && (seed - baseSeed) >>> 0 < seeds) found.push(finding);
    } catch {
      // A result of an incompatible version cannot be compared.
    }
  }
  return found;
}
