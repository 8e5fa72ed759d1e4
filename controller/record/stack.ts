/** Starts a service's containers for as long as a function needs them. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { observe } from '../../harness/applications/changes/observer.ts';
import type { Endpoint } from '../../harness/applications/record/capture/exchange.ts';
import { openTap, type Tap } from '../../harness/applications/record/capture/tap.ts';
import type { Drain } from '../../harness/applications/record/capture/turns.ts';
import { defineService } from '../../harness/assembly/define-service.ts';
import { actionsWorkload } from '../../harness/core/measure/application.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { Controls } from '../../harness/core/model/driver.ts';
import type { ClientFactory } from '../../harness/core/model/target.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { flow } from '../../harness/service/actions/flow.ts';
import type { Service } from '../../harness/service/service.ts';
import { untilSettled } from '../../harness/service/until-settled.ts';
import type { FailurePattern, Target } from '../../targets/catalogue/flaws.ts';
import { type Test, testsOf } from '../../targets/catalogue/tests.ts';
import { buildRegistry } from '../build-registry.ts';
import type { Context } from '../context.ts';
import type { Project } from '../lookup.ts';
import { openClusters } from '../running/clusters.ts';

export interface Stack {
  readonly controls: Controls;
  readonly tap: Tap;
  /** Undefined if no store is observed. Its rows are not masked. */
  readonly drain: Drain | undefined;

  /** The client of the actions. */
  readonly client: ClientFactory;
  /** What cannot be observed, and why. */
  readonly unobserved: readonly string[];
}

/** A project that only starts the service. */
export function emptyProject(service: Service): Project {
  // A service must have an action. This one never runs.
  const actions = { none: flow().read('none', async () => null) };
  const config = { builtIn: false, targets: [defineService({ ...service, actions })] };
  return { config, registry: buildRegistry(config, {}), url: '' };
}

/** @throws HarnessError if it is interrupted */
export async function withStack<Result>(
  { stderr, signal }: Context,
  project: Project,
  endpoints: readonly Endpoint[],
  use: (stack: Stack) => Promise<Result>,
): Promise<Result> {
  const target = project.config.targets?.map(({ name }) => project.registry.targets[name])[0] as Target;
  const pattern = target.patterns[0] as FailurePattern;
  const config = runConfigOf({ target, pattern, test: testsOf(pattern)[0] as Test }, 'docker');
  const clusters = await openClusters(project, false, (text) => stderr.write(`${text}\n`));
  const results: Result[] = [];
  const logs = mkdtempSync(join(tmpdir(), 'pitchpole-logs-'));
  let keepsLogs = false;
  try {
    await runOnce({
      ...config,
      settings: { ...config.settings, observesChanges: true },
      seed: 1,
      registries: project.registry,
      createWorld: clusters.createWorld,
      logs: join(logs, target.name),
      signal,
      async driver(controls) {
        results.push(await whileObserved(controls, target, endpoints, use));
        return [];
      },
    });
  } catch (error) {
    // A log that no message names would only be litter.
    keepsLogs = error instanceof HarnessError && error.hint.includes(logs);
    throw error;
  } finally {
    await clusters.close();
    if (!keepsLogs) rmSync(logs, { recursive: true, force: true });
  }
  if (results.length > 0 && !signal.aborted) return results[0] as Result;
  throw stopped();
}

export const stopped = (): HarnessError =>
  new HarnessError({ code: 'interrupted', message: 'Stopped.', hint: 'The containers have been removed.' });

async function whileObserved<Result>(
  controls: Controls,
  { name, clients }: Target,
  endpoints: readonly Endpoint[],
  use: (stack: Stack) => Promise<Result>,
): Promise<Result> {
  const connection = controls.connect();
  const observer = await observe(connection, (row) => row, controls.sleep);
  try {
    const hasStore = [...observer.observed].some((one) => !connection.stubs?.hosts.includes(one));
    const drain = hasStore ? async () => (await observer.drain()).stores : undefined;
    const tap = await openTap(connection, { endpoints, drain, sleep: (ms) => controls.sleep(milliseconds(ms)) });
    const stack: Stack = {
      controls,
      tap,
      drain,

      client: clients[actionsWorkload(name)] as ClientFactory,
      unobserved: observer.gaps(),
    };
    return await untilSettled(controls, Promise.resolve(stack).then(use)).finally(tap.close);
  } finally {
    observer.close();
  }
}
