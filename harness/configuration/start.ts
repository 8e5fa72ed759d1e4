/** Starts the system once without load or faults, to see whether it serves and which settings are in effect. */
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { createRecorder } from '../core/history/history.ts';
import { formatDuration } from '../core/measure/format.ts';
import type { ServerMessage } from '../core/model/configuration.ts';
import type { ConfigurationReport, Place, StartResult } from '../core/model/configuration-report.ts';
import { seconds } from '../core/model/define.ts';
import type { System, Target } from '../core/model/target.ts';
import type { HistoryHeader, NodeId } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { errorMessage, HarnessError } from '../core/util/errors.ts';
import type { WorldFactory } from '../run/run-config.ts';
import { lastOutputOf } from '../worlds/common/last-output.ts';
import { StartUpError, wasKilled } from '../worlds/common/start-up/errors.ts';
import type { Configured } from './configure.ts';
import { settingsAt, sourceAt } from './copy.ts';
import { settingResults } from './effects.ts';
import { configPatternId } from './probes.ts';
import { createValidator, withoutValidation } from './validation.ts';

export interface StartOptions {
  readonly createWorld: WorldFactory;
  /** The run's folder, which receives the logs. */
  readonly folder: string;
  readonly signal: AbortSignal;
}

export type Started = Pick<ConfigurationReport, 'start' | 'settings'>;

const logPrefix = 'config-start';
const logName = (node: NodeId): string => `${logPrefix}.${node}.log`;

/** @throws HarnessError if the failure is not the configuration's, such as a missing image, or if the run is interrupted */
export async function checkStart(configured: Configured, options: StartOptions): Promise<Started> {
  const validator = createValidator(configured);
  const logOf = (node: NodeId): readonly string[] => readLog(options.folder, node);
  const started = await startOnce(
    { ...configured, target: { ...configured.target, system: validator.system } },
    options,
  );
  const hidden = started.start.outcome === 'refused' ? undefined : validator.refusal(logOf);
  const { start, settings } =
    hidden === undefined ? started : { start: refusalOf(configured, hidden.node, hidden.said), settings: [] };
  const version = defined({ server: validator.server(logOf), otherImage: otherImageOf(validator.system) });
  return { start: { ...start, ...version }, settings };
}

function readLog(folder: string, node: NodeId): readonly string[] {
  const path = join(folder, logName(node));
  return existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
}

function otherImageOf({ image }: System): string {
  if (image?.atVersion ?? image?.conda ?? image?.jars ?? image?.wheels) return `${image.name}@<version>`;
  return image?.official === undefined ? '<image>' : `${image.official.repositories[0]}:<version>`;
}

async function startOnce(configured: Configured, options: StartOptions): Promise<Started> {
  const { target: planned, deployment } = configured;
  const { createWorld, folder, signal } = options;
  const { nodes: roles, startWithin = seconds(30) } = deployment;
  const variant = planned.reference;
  const logOf = (node: NodeId): readonly string[] => withoutValidation(readLog(folder, node));
  const provenance = await createWorld.provenance?.({ target: planned, variant, roles, schedule: [] });
  const limit = new AbortController();
  const stop = (): void => limit.abort();
  const patience = startWithin * slowdown();
  let timer: NodeJS.Timeout | undefined;
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  // The time limit begins when the containers run. Until then, and without a `ready` hook, the world's own limits apply.
  const watch = watchStart(planned, () => {
    timer ??= setTimeout(stop, patience / 1e6);
  });
  try {
    const world = await createWorld({
      target: watch.target,
      variant,
      roles,
      seed: 0,
      recorder: createRecorder({ ...headerOf(planned), ...provenance }),
      messages: false,
      logs: join(folder, logPrefix),
      signal: limit.signal,
    });
    const cluster = world.connection(0, Object.keys(roles)[0] as NodeId);
    const settings = await settingResults(configured, cluster, logOf).finally(() => world.close());
    return { start: { outcome: 'serves', message: watch.proof() }, settings };
  } catch (error) {
    const isTimeout = error instanceof HarnessError && error.code === 'interrupted' && !signal.aborted;
    if (!isTimeout && !(error instanceof StartUpError)) throw error;
    if (error instanceof StartUpError && wasKilled(error)) throw killedError(error);
    const nodes = configured.copies.map((copy) => copy.node);
    const suspect = nodes.find((id) => deployment.explain?.(logOf(id)) !== undefined) ?? nodes[0] ?? '';
    const { node = suspect, exitCode } = error instanceof StartUpError ? error : {};
    const hasExited = exitCode !== undefined;
    const observed =
      error instanceof StartUpError ? error.reason : `after ${formatDuration(patience)}, ${watch.problem()}`;
    return { start: failureOf(configured, { node, hasExited, observed, log: logOf(node) }), settings: [] };
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  }
}

const killedError = ({ node }: StartUpError): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `${node} was killed while it started, so the configuration has no verdict.`,
    hint: 'It may have run out of memory, or the machine was too busy. Run it again.',
  });

/** A server that is merely slow on a busy machine must not be reported as one that never serves. */
const slowdown = (): number => Math.min(3, Math.max(1, Math.round((loadavg()[0] ?? 0) / availableParallelism())));

const headerOf = ({ name, reference, roles, defaultNodes }: Target): HistoryHeader => ({
  pitchpole: 2,
  target: name,
  pattern: configPatternId(name, 'start'),
  world: 'docker',
  seed: 0,
  variant: reference,
  nodes: Object.keys(roles(defaultNodes)),
  concurrency: 0,
  workload: 'none',
  schedule: [],
});

/** Remembers what the readiness hooks last said, because the error of a timeout does not. */
function watchStart({ prepare: _, ...target }: Target, onCheck: () => void) {
  const system = target.system as System;
  const { ready, assemble } = system;
  let [problem, proof] = ['it has not opened its port', 'every node is ready'];
  const noting = async <T>(answer: Promise<T>, ifNot: string): Promise<T> => {
    onCheck();
    const result = await answer.catch((error: unknown) => {
      problem = `a client gets “${errorMessage(error)}”`;
      throw error;
    });
    if (!result) problem = ifNot;
    else if (typeof result === 'string') proof = result;
    return result;
  };
  const watched: System = {
    ...system,
    ...(ready && { ready: (address) => noting(ready(address), 'it does not report that it is ready') }),
    ...(assemble && { assemble: (...args) => noting(assemble(...args), 'the nodes do not work together') }),
  };
  return { target: { ...target, system: watched }, problem: () => problem, proof: () => proof };
}

interface Failure {
  readonly node: NodeId;
  readonly hasExited: boolean;
  readonly observed: string;
  readonly log: readonly string[];
}

function failureOf(configured: Configured, { node, hasExited, observed, log }: Failure): StartResult {
  const { explain, cannotServe } = configured.deployment;
  const said = explain?.(log);
  const where = { node, log: logName(node), ...(said && placeOf(said, node, configured)) };
  if (said === undefined && cannotServe !== undefined)
    return { outcome: 'never-serves', message: cannotServe, ...where };
  if (hasExited) return refusalOf(configured, node, said ?? { message: lastOutputOf(log) || observed });
  const message = said ? `${observed}. ${node} logs: ${withUserNames(said.message, configured)}` : observed;
  return { outcome: 'never-serves', message, ...where };
}

function refusalOf(configured: Configured, node: NodeId, said: ServerMessage): StartResult {
  const own = configured.copies.filter((copy) => copy.node === node);
  const [suspect] = own.flatMap(({ malformed, files }) => malformed.map(files.placeOf));
  const place = placeOf(said, node, configured) ?? suspect;
  // An editor does not show the mark, so the line would look correct.
  const isMarked = sourcesOf(configured).some(
    ({ name, original }) => name === place?.file && original.startsWith('\uFEFF'),
  );
  const remark = isMarked && place?.line === 1 ? ' (the file begins with a byte order mark)' : '';
  const message = withUserNames(said.message, configured) + remark;
  return { outcome: 'refused', message, node, log: logName(node), ...place };
}

const sourcesOf = ({ copies }: Configured) => copies.flatMap(({ files }) => files.sources);

/** The server knows the files only by the paths of their copies. */
const withUserNames = (message: string, configured: Configured): string =>
  sourcesOf(configured).reduce((text, { containerPath, name }) => text.replaceAll(containerPath, name), message);

function placeOf(said: ServerMessage, node: NodeId, { copies }: Configured): Place | undefined {
  const { path, line, setting: name } = said;
  for (const copy of copies.filter((one) => one.node === node)) {
    const source = sourceAt(said, copy);
    const named = name === undefined || line !== undefined ? undefined : copy.last(name);
    const setting = named ?? settingsAt(said, copy)[0];
    if (setting !== undefined) return copy.files.placeOf(setting);
    if (source === undefined || (line ?? path) === undefined) continue;
    // A later line is one that an adaptation added.
    const isUsers = line !== undefined && line <= source.original.trimEnd().split('\n').length;
    return { file: source.name, ...(isUsers && { line }) };
  }
  return undefined;
}
