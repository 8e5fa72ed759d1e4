/**
 * Worlds of containers, as the command line wants them: with the config file's own mechanisms on board, with disks whose
 * power can be cut where the schedule asks for it, and left standing where the person asked for that.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { WorldOptions } from '../../harness/core/model/world.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { connectEngine, requireEngine } from '../../harness/docker/engine/engine.ts';
import { removeAll } from '../../harness/docker/engine/sweep.ts';
import { ownDiskNeeded } from '../../harness/docker/faults/capabilities.ts';
import { createDockerWorld } from '../../harness/docker/world.ts';
import type { WorldFactory } from '../../harness/run/run.ts';
import type { Project } from '../lookup.ts';

export interface Clusters {
  readonly createWorld: WorldFactory;
  /** For the report. */
  readonly environment: Readonly<Record<string, string>>;
  /** The run whose containers still stand; only with `keep`. */
  kept(): string | undefined;
  /** Lets them stand when this process has ended. */
  leave(): void;
  close(): Promise<void>;
}

/** @throws HarnessError `missing` where no engine answers: before anything else is begun. */
export async function openClusters(
  project: Project,
  keep: boolean,
  progress: (text: string) => void,
  offline?: boolean,
): Promise<Clusters> {
  const engine = connectEngine();
  const { version, apiVersion } = await requireEngine(engine);
  const { nemeses } = project.registry;
  const own = project.config.targets ?? [];
  const entry = project.configFile === undefined || own.length === 0 ? undefined : writeEntry(project.configFile);
  let standing: string | undefined;
  /** What the config file says wrongly of a target's containers is as wrong the next time. */
  const refused = new Map<string, HarnessError>();
  const removeStanding = async (): Promise<void> => {
    const run = standing;
    standing = undefined;
    if (run !== undefined) await removeAll(engine, run);
  };
  return {
    environment: { docker: `${version} (API ${apiVersion})` },
    async createWorld(options) {
      await removeStanding();
      const { schedule } = options.recorder.header;
      const wanted = portsOf(options);
      const before = refused.get(wanted);
      if (before !== undefined) throw before;
      const world = await createDockerWorld({
        ...options,
        engine,
        progress,
        keep,
        offline,
        powerCuttable: schedule.some(({ nemesis }) =>
          ownDiskNeeded.some((need) => nemeses[nemesis]?.needs.includes(need)),
        ),
        ...(entry !== undefined && own.some(({ name }) => name === options.target.name) ? { entry: entry.file } : {}),
      }).catch((error: unknown) => {
        if (error instanceof HarnessError && error.code === 'bad-usage') refused.set(wanted, error);
        throw error;
      });
      if (keep) standing = world.runId;
      return world;
    },
    kept: () => standing,
    leave() {
      standing = undefined;
    },
    async close() {
      await removeStanding();
      entry?.remove();
    },
  };
}

/** Runs that agree in it are refused for the same port. */
const portsOf = ({ target, roles, variant }: WorldOptions): string => {
  const ids = Object.keys(roles);
  return JSON.stringify([target.name, ids.map((id) => target.system?.container(id, ids, variant).ports)]);
};

/** A program for containers that knows the config file's targets; the bundler takes it from there. */
function writeEntry(configFile: string): { file: string; remove(): void } {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-entry-'));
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
