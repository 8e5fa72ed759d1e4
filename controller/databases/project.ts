/** The project for the databases of a stack: it starts the stack once, says what it has found, and makes a target of each. */

import { resolve } from 'node:path';
import { setEnvironmentData } from 'node:worker_threads';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { relativePath } from '../../harness/core/util/shell.ts';
import type { Survey } from '../../harness/databases/found.ts';
import { survey } from '../../harness/databases/survey/survey.ts';
import { filesToMerge } from '../../harness/worlds/compose/resolve/index.ts';
import { families } from '../../targets/systems/families.ts';
import { searchedSystems } from '../../targets/systems/searched.ts';
import { registryUrl } from '../build-registry.ts';
import type { Context } from '../context.ts';
import type { Project } from '../lookup.ts';
import { seedFor, shardOf } from '../options/ci-options.ts';
import type { ResolvedSettings } from '../options/options.ts';
import { openClusters } from '../running/clusters.ts';
import { acceptedBy, credentialsOf, flagsOf, refuseInvalid, refuseUnused, writesFor } from './given.ts';
import { overviewOf, untestedIn } from './overview.ts';
import { loadDrivers, registryOfDatabases } from './registry.ts';
import { type Source, stackOf } from './source.ts';
import type { Databases } from './targets.ts';

/** Which functions of a database a search has reached is of no use to those who run it. */
const defaults = { world: 'docker', skipCoverage: true } as const;

/** @throws HarnessError if the stack does not start, has no known database, or does not fit the settings */
export async function projectWithDatabases(
  context: Context,
  project: Project,
  source: Source,
  resolved: ResolvedSettings,
): Promise<Project> {
  const { settings, origins } = resolved;
  refuseInvalid(resolved);
  refuseWrongShard(context, resolved);
  const files = 'files' in source ? source.files : [];
  const shown = 'files' in source ? files.map((file) => relativePath(file, context.folder)) : [];
  const subject = 'files' in source ? shown.join(' with ') : source.system;
  const isSimulated = origins.world !== 'default' && settings.world === 'sim';
  // The survey would bind a driver to the real clock for good.
  if (isSimulated) await loadDrivers(families.flatMap(({ drivers }) => drivers));
  const surveyed = await surveyOf(context, project, source, subject, resolved);
  if (surveyed.databases.length === 0) throw noDatabase(subject, surveyed);
  refuseUnused(surveyed, resolved);
  const found = 'files' in source ? surveyed : named(surveyed, source.system);
  const accepted = acceptedBy(found, settings);
  context.stderr.write(overviewOf(found, accepted));
  if (isSimulated) refuseTls(found);
  const databases: Databases = {
    source,
    images: settings.image,
    survey: found,
    accepted,
    isSearched: settings.search !== undefined,
  };
  const url = new URL(registryUrl(project.configFile, false));
  // The data has passwords, so the URL only names it.
  url.searchParams.set('databases', 'databases');
  setEnvironmentData('databases', databases);
  return {
    ...project,
    ...(await registryOfDatabases({ ...defaults, ...project.config }, databases)),
    url: url.href,
    composeFiles: origins.compose === 'config' ? [] : shown,
    databaseFlags: flagsOf(resolved),
  };
}

/** The suite would refuse it too, but only after the survey. */
function refuseWrongShard({ variables }: Context, { settings: { shard, seed } }: ResolvedSettings): void {
  if (shard === undefined) return;
  shardOf(shard, variables);
  if (seed === undefined) seedFor(true, variables);
}

async function surveyOf(
  context: Context,
  project: Project,
  source: Source,
  subject: string,
  { settings }: ResolvedSettings,
): Promise<Survey> {
  const { folder, signal, stderr } = context;
  const log = (text: string): void => stderr.write(`${text}\n`);
  const stack = await stackOf(source, settings.image);
  const usual = 'system' in source ? searchedSystems[source.system]?.writes : undefined;
  const credentials = credentialsOf(context, settings);
  const clusters = await openClusters(project, false, log, settings);
  log(`Starting ${subject} once, to ask its servers what they are.`);
  return survey(stack, {
    ...credentials,
    families,
    createWorld: clusters.createWorld,
    writesOf: (family) => ({ ...usual, ...writesFor(family, settings) }),
    files: 'files' in source ? filesToMerge(source.files, source.overrideFile) : [],
    folder: resolve(folder),
    signal,
    progress: (text) => log(`  ${text}`),
  }).finally(clusters.close);
}

const named = (found: Survey, name: string): Survey => ({
  ...found,
  databases: found.databases.slice(0, 1).map((database) => ({ ...database, name })),
});

const noDatabase = (subject: string, found: Survey): HarnessError =>
  new HarnessError({
    code: 'no-match',
    message: `${subject} has no database that pitchpole knows: ${untestedIn(found).join('; ') || 'all its containers exit'}.`,
    hint: `It knows ${families.map(({ title }) => title).join(', ')}. To test an application, run \`pitchpole run -- <test command>\`, and for another server \`pitchpole new\`.`,
  });

function refuseTls({ databases }: Survey): void {
  const secure = databases.flatMap(({ ports }) => ports).find(({ tls }) => tls !== undefined);
  if (secure === undefined) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: `${secure.node} wants TLS on port ${secure.port}, which the clients do not speak in the simulator.`,
    hint: 'Remove `-w sim`, or turn TLS off in a second file for --compose.',
  });
}
