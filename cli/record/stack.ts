/** Starts a service's containers for as long as a function needs them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Context } from '../../controller/context.ts';
import type { Project } from '../../controller/lookup.ts';
import { openClusters } from '../../controller/running/clusters.ts';
import { milliseconds } from '../../harness/core/model/define.ts';
import type { Controls } from '../../harness/core/model/driver.ts';
import type { FailurePattern, Target } from '../../harness/core/model/target.ts';
import type { Invocation, NodeId, Operation } from '../../harness/core/model/types.ts';
import { type Test, testsOf } from '../../harness/core/test/test.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import type { ResolvedAction } from '../../harness/service/actions/action.ts';
import { requestOf } from '../../harness/service/actions/requests.ts';
import { nextStep } from '../../harness/service/actions/steps.ts';
import { type Application, applicationIn } from '../../harness/service/actions/workload.ts';
import type { Failure } from './explain.ts';

/** @throws HarnessError if it is interrupted */
export async function withStack<Result>(
  { stderr, signal }: Context,
  project: Project,
  use: (controls: Controls, application: Application) => Promise<Result>,
): Promise<Result> {
  const target = project.config.targets?.map(({ name }) => project.registry.targets[name])[0] as Target;
  const pattern = target.patterns[0] as FailurePattern;
  const application = target.workloads?.map(applicationIn)[0] as Application;
  const clusters = await openClusters(project, false, (text) => stderr.write(`${text}\n`));
  const results: Result[] = [];
  const logs = mkdtempSync(join(tmpdir(), 'pitchpole-logs-'));
  let keepsLogs = false;
  try {
    await runOnce({
      ...runConfigOf({ target, pattern, test: testsOf(pattern)[0] as Test }, 'docker'),
      seed: 1,
      registries: project.registry,
      createWorld: clusters.createWorld,
      logs: join(logs, target.name),
      signal,
      async driver(controls) {
        results.push(await use(controls, application));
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
  throw new HarnessError({ code: 'interrupted', message: 'Stopped.', hint: 'The containers have been removed.' });
}

/** Waits on the run's clock, so that Ctrl-C ends the wait. */
export async function untilSettled<Result>({ sleep }: Controls, pending: Promise<Result>): Promise<Result> {
  let isSettled = false;
  const notice = (): void => {
    isSettled = true;
  };
  pending.then(notice, notice);
  while (!isSettled) await sleep(milliseconds(100));
  return pending;
}

/** Runs the flow twice, with fresh names. Resolves to the first operation that failed, and to its round. */
export async function verify(controls: Controls, { actions }: Application): Promise<Failure | undefined> {
  const [[name, first]] = [...actions] as [[string, ResolvedAction]];
  for (const round of [1, 2]) {
    let request: Invocation | undefined = requestOf(name, first, round, controls.random);
    while (request !== undefined) {
      // A probe has a long timeout, and a mistake in its code fails it without ending the run.
      const input = { ...Object(request.input), isProbe: true };
      const index = controls.invoke({ ...request, input }, controls.clientNodes[0] as NodeId);
      const current = (): Operation => controls.recorder.soFar().operations[index] as Operation;
      while (current().returnedAt === undefined) await controls.sleep(milliseconds(5));
      const { completion } = current();
      if (completion.type !== 'ok' || completion.notes?.notFound) return { operation: current(), round };
      request = nextStep(actions, request, completion.output);
    }
  }
  return undefined;
}
