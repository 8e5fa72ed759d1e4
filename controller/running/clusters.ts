/**
 * Creates Docker worlds for the command line: bundles the config file's mechanisms, adds dedicated disks if the fault
 * schedule needs them, and keeps the containers on request.
 */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { seconds } from '../../harness/core/model/define.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { Provenance } from '../../harness/core/model/types.ts';
import type { WorldOptions } from '../../harness/core/model/world.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { mergeVariables } from '../../harness/core/util/secrets.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import { connectEngine, requireEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { removeAll } from '../../harness/worlds/docker/engine/sweep.ts';
import { needsDedicatedDisks } from '../../harness/worlds/docker/faults/capabilities.ts';
import { createBuildFolder } from '../../harness/worlds/docker/images/build-folder.ts';
import { type PlannedRun, settingsOf, usedImages } from '../../harness/worlds/docker/images/provenance.ts';
import { createDockerWorld } from '../../harness/worlds/docker/world.ts';
import type { Project } from '../lookup.ts';
import { parseAllowedAddress } from '../options/allowed-addresses.ts';
import type { Settings } from '../options/options.ts';
import { provenanceOf } from '../results/provenance.ts';

export interface Clusters {
  readonly createWorld: WorldFactory;
  /** For the report. */
  readonly environment: Readonly<Record<string, string>>;
  /** The images and variables of the last run of a pattern, or of a target. */
  provenanceOf(pattern: string): Provenance | undefined;
  /** The id of the run whose containers were kept. Set only with `keep`. */
  kept(): string | undefined;
  /** Leaves the kept containers running after this process exits. */
  leave(): void;
  close(): Promise<void>;
}

/** The first start or stop of a target that takes this long is reported by phase. */
const slowStart = seconds(20);

/** @throws HarnessError `missing` if the engine is unreachable, before any other work starts */
export async function openClusters(
  project: Project,
  keep: boolean,
  progress: (text: string) => void,
  settings: Partial<Pick<Settings, 'allowAddress'>> = {},
): Promise<Clusters> {
  const { allowAddress = project.config.allowAddress ?? [] } = settings;
  const allowed = [allowAddress].flat().map((address) => parseAllowedAddress(address));
  const engine = connectEngine();
  const { version, apiVersion } = await requireEngine(engine);
  const { nemeses } = project.registry;
  const userTargets = project.config.targets ?? [];
  const hasOwnNodeCode = userTargets.some(({ node }) => node !== undefined);
  const entry = project.configFile === undefined || !hasOwnNodeCode ? undefined : await writeEntry(project.configFile);
  let keptRun: string | undefined;
  /** A misconfigured container fails the same way every time, so the error is cached. */
  const configErrors = new Map<string, HarnessError>();
  const removeKept = async (): Promise<void> => {
    const run = keptRun;
    keptRun = undefined;
    if (run !== undefined) await removeAll(engine, run);
  };
  const provenances = new Map<string | undefined, Provenance>();
  /** A target starts a cluster for every run, and each would say the same. */
  const said = new Set<string>();
  const sayOnce = (text: string, topic = text): void => {
    if (!said.has(topic)) progress(text);
    said.add(topic);
  };
  const provenance = async (run: PlannedRun): Promise<Provenance> => {
    if (!isSystem(run.target)) return {};
    const fromFiles = Object.values(settingsOf(run)).map(({ resolvedWith = {} }) => resolvedWith);
    const variables = provenanceOf(run.target.name, project, mergeVariables(fromFiles));
    return { images: await usedImages(run, { engine, progress }), ...variables };
  };
  const createWorld: WorldFactory = async (options) => {
    const { pattern, images, variables, secrets, unrecorded } = options.recorder.header;
    for (const name of [pattern, options.target.name])
      if (images !== undefined) provenances.set(name, { images, ...defined({ variables, secrets, unrecorded }) });
    await removeKept();
    const key = portKeyOf(options);
    const cached = configErrors.get(key);
    if (cached !== undefined) throw cached;
    const world = await createDockerWorld({
      ...options,
      engine,
      progress: sayOnce,
      onTimed(what, { elapsed, describe }) {
        const topic = `${options.target.name} ${what}`;
        if (elapsed() >= slowStart) sayOnce(`${topic} in ${describe()}`, topic);
      },
      keep,
      allowed,
      powerCuttable: needsDedicatedDisks(options, nemeses),
      ...(entry !== undefined && userTargets.some(({ name }) => name === options.target.name)
        ? { entry: entry.file }
        : {}),
    }).catch((error: unknown) => {
      if (error instanceof HarnessError && error.code === 'bad-usage') configErrors.set(key, error);
      throw error;
    });
    if (keep) keptRun = world.runId;
    return world;
  };
  return {
    environment: { docker: `${version} (API ${apiVersion})` },
    createWorld: Object.assign(createWorld, { provenance }),
    provenanceOf: (pattern) => provenances.get(pattern),
    kept: () => keptRun,
    leave() {
      keptRun = undefined;
    },
    async close() {
      await removeKept();
      entry?.remove();
    },
  };
}

/** Runs with the same key fail with the same port error. */
const portKeyOf = ({ target, roles, variant }: WorldOptions): string => {
  const ids = Object.keys(roles);
  return JSON.stringify([target.name, ids.map((id) => target.system?.container(id, ids, variant).ports)]);
};

/** Writes the bundler's entry point for a node program that includes the config file's targets. */
async function writeEntry(configFile: string): Promise<{ file: string; remove(): void }> {
  const folder = await createBuildFolder();
  const file = join(folder, 'entry.mjs');
  const start = fileURLToPath(
    new URL(import.meta.url.endsWith('.ts') ? '../start-node.ts' : '../start-node.js', import.meta.url),
  );
  writeFileSync(
    file,
    `import config from ${JSON.stringify(configFile)};
import { startNode } from ${JSON.stringify(start)};
startNode(Object.fromEntries((config.targets ?? []).map((target) => [target.name, target])));
`,
  );
  return { file, remove: () => rmSync(folder, { recursive: true, force: true }) };
}
